package io.raftkv.ctl.service.backup;

import static io.raftkv.util.ShellCommand.command;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.backup.BackupContent;
import io.raftkv.backup.BackupProgressListener;
import io.raftkv.backup.BackupStart.Continuation;
import io.raftkv.ctl.base.host.OfflineAgentRunner;
import io.raftkv.ctl.base.output.CtlException;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads a backup from a stopped node's data directory, locally or on the node's host. The agent binary on that machine
 * writes the archive.
 */
public final class OfflineBackupFetcher implements BackupFetcher {
    private final OfflineAgentRunner agent;
    private final String directory;
    private final List<String> options;

    /**
     * The data that an offline backup would contain.
     *
     * @param sizeBytes an upper bound on the uncompressed size
     * @param leftOut reported only by a 1.6.0 agent
     */
    public record Preview(long lastIndex, Long leftOut, long sizeBytes) {}

    /**
     * Creates an origin.
     *
     * @param workDirectory the directory on that host in which to rebuild the state, or empty for the system's
     *     temporary directory
     */
    public OfflineBackupFetcher(OfflineAgentRunner agent, String directory, Optional<String> workDirectory) {
        this.agent = agent.exitWithParent();
        this.directory = directory;
        this.options = new ArrayList<>(List.of("--whole-log")); // Otherwise, a 1.6.0 agent stops at its last snapshot.
        workDirectory.ifPresent(path -> options.add("--work-dir=" + path));
    }

    /**
     * Inspects the data directory without writing anything.
     *
     * @throws CtlException with {@link ExitCode#LOCKED} if an agent is using the directory, or {@link ExitCode#DAMAGED} if the
     *     backup would not reach the end of the log
     */
    public Preview preview() {
        Preview preview = readJson(arguments("--dry-run", "-o", "json"), Preview.class);
        // A 1.6.0 agent succeeds with an older snapshot alone if the newest snapshot is corrupt.
        if (preview.leftOut() != null && (preview.leftOut() > 0 || lastStoredIndex() > preview.lastIndex())) {
            throw new CtlException(
                    ExitCode.DAMAGED,
                    directory + " has no intact snapshot that its log continues",
                    command("back up another member, or raftkv-agent offline repair --to DIR %s", directory)
                            + " to copy what is still readable into DIR, then back up DIR");
        }
        return preview;
    }

    private long lastStoredIndex() {
        return readJson(List.of("inspect", "-o", "json", "--", directory), JsonNode.class)
                .at("/wal/last_index")
                .asLong();
    }

    private <T> T readJson(List<String> arguments, Class<T> type) {
        StringBuilder stdout = new StringBuilder();
        agent.run(arguments, line -> stdout.append(line).append('\n'));
        try {
            return Json.mapper().readValue(stdout.toString(), type);
        } catch (JsonProcessingException e) {
            throw new CtlException(
                    ExitCode.FAILURE,
                    "raftkv-agent on that host did not return JSON",
                    "check that the CLI and the agent have the same version: raftkv-agent --version",
                    e);
        }
    }

    private List<String> arguments(String... more) {
        List<String> arguments = new ArrayList<>(List.of("backup"));
        arguments.addAll(options);
        arguments.addAll(List.of(more));
        arguments.addAll(List.of("--", directory));
        return arguments;
    }

    @Override
    public BackupContent prepare() {
        long sizeBytes = preview().sizeBytes();
        return new BackupContent() {
            @Override
            public long sizeBytes() {
                return sizeBytes;
            }

            /** Throws if the agent exits with an error, because partial output is not a valid archive. */
            @Override
            public void writeTo(OutputStream target, BackupProgressListener progress) throws IOException {
                agent.pipe(arguments(), target);
            }
        };
    }

    /** Always throws. A stopped node gets a full backup, because no other node may remain that could extend a chain. */
    @Override
    public BackupContent prepareIncremental(Continuation parent) throws ContinuationRefusedException {
        throw new ContinuationRefusedException("a backup of a stopped node is always a full backup", true, null);
    }
}
