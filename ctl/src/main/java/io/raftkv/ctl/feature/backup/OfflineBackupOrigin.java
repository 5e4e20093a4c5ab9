package io.raftkv.ctl.feature.backup;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.backup.BackupContent;
import io.raftkv.backup.BackupProgress;
import io.raftkv.backup.BackupStart.Continuation;
import io.raftkv.ctl.base.host.OfflineAgentRunner;
import io.raftkv.ctl.base.output.CtlException;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The data directory of a stopped node, here or on its host: the agent's program there writes the archive. */
final class OfflineBackupOrigin implements BackupOrigin {
    private final OfflineAgentRunner agent;
    private final String directory;
    private final List<String> options;

    /**
     * What there is to back up.
     *
     * @param sizeBytes before compression, at most
     * @param words up to where, and what is left out
     */
    public record Preview(long lastIndex, long leftOut, long sizeBytes, String words) {}

    /**
     * @param wholeLog take also what is not known to be committed
     * @param workDirectory where the state is rebuilt there, if not in the system's temporary directory
     */
    public OfflineBackupOrigin(
            OfflineAgentRunner agent, String directory, boolean wholeLog, Optional<String> workDirectory) {
        this.agent = agent.exitWithParent();
        this.directory = directory;
        this.options = new ArrayList<>(wholeLog ? List.of("--whole-log") : List.of());
        workDirectory.ifPresent(path -> options.add("--work-dir=" + path));
    }

    /**
     * Reads what is there and writes nothing.
     *
     * @throws CtlException {@link ExitCode#LOCKED} while an agent uses the directory
     */
    public Preview preview() {
        StringBuilder stdout = new StringBuilder();
        agent.run(
                arguments("--dry-run", "-o", "json"),
                line -> stdout.append(line).append('\n'));
        try {
            return Json.mapper().readValue(stdout.toString(), Preview.class);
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

            /** An end without success is an exception: what arrived until then is no archive. */
            @Override
            public void writeTo(OutputStream target, BackupProgress progress) throws IOException {
                agent.pipe(arguments(), target);
            }
        };
    }

    /** A stopped node always gets a full backup: perhaps no other node is left that could continue a chain. */
    @Override
    public BackupContent prepareIncremental(Continuation parent) throws ContinuationRefusedException {
        throw new ContinuationRefusedException("a backup of a stopped node is always a full backup", null);
    }
}
