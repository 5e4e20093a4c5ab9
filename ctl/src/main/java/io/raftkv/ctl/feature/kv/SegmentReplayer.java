package io.raftkv.ctl.feature.kv;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.host.AgentBinaryLocator;
import io.raftkv.ctl.base.host.OfflineAgentRunner;
import io.raftkv.ctl.base.host.OfflineRunResult;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.backup.TemporaryRestoreDirectory;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Replays unpacked logs with {@code raftkv-agent offline history}. The agent saves the final state, so that the next log
 * can continue from that state or be compared with it.
 */
final class SegmentReplayer {
    private final KeyHistoryQuery query;
    private final TemporaryRestoreDirectory workspace;
    private final OfflineAgentRunner agent;
    private final LegacyKeyExporter legacyExporter;
    private Optional<Path> state = Optional.empty();
    private int segments;
    private boolean legacyAgent;

    SegmentReplayer(Invocation invocation, KeyHistoryQuery query, TemporaryRestoreDirectory workspace) {
        this.query = query;
        this.workspace = workspace;
        Path binary = AgentBinaryLocator.find(invocation.environment());
        this.agent =
                new OfflineAgentRunner(invocation.hosts().thisMachine(), binary.toString(), false).exitWithParent();
        this.legacyExporter = new LegacyKeyExporter(invocation, query.selection(), workspace);
    }

    /**
     * @param progress displays the current index
     * @param lines receives the history's start, changes and end
     */
    void replay(UnpackedLog log, ReplayRequest request, ProgressListener progress, Consumer<String> lines)
            throws IOException {
        segments++;
        Consumer<String> withProgress = line -> {
            if (line.startsWith("{\"kind\":\"HistoryProgress\"")) {
                JsonNode point = parse(line);
                progress.note("index " + point.path("index") + " of " + point.path("last_index"));
            } else {
                lines.accept(line);
            }
        };
        if (!legacyAgent && tryRun(log, request.arguments(query), request.changes(), withProgress)) {
            return;
        }
        legacyAgent = true;
        if (request.changes() && !tryRun(log, query.timeArguments(), true, lines)) {
            throw new CtlException(
                    ExitCode.REFUSED,
                    "the raftkv-agent on this machine is too old to read key history",
                    "install the agent version that matches this CLI: raftkvctl version");
        }
        for (Map.Entry<Long, Path> export : request.exports().entrySet()) {
            progress.note("again up to index " + export.getKey() + ", because this machine's raftkv-agent is older");
            legacyExporter.export(log, export.getKey(), export.getValue());
        }
    }

    /** @return false if the agent does not support the options */
    private boolean tryRun(UnpackedLog log, List<String> options, boolean keepState, Consumer<String> lines)
            throws IOException {
        Optional<Path> kept = keepState ? Optional.of(workspace.path().resolve("state-" + segments)) : Optional.empty();
        List<String> arguments = new ArrayList<>(List.of("history", "-o", "json"));
        arguments.addAll(query.keyArguments());
        arguments.addAll(options);
        state.ifPresent(earlier -> arguments.add("--after-state=" + earlier));
        kept.ifPresent(next -> arguments.add("--keep-state=" + next));
        arguments.addAll(
                List.of("--work-dir=" + workspace.path(), "--", log.directory().toString()));
        OfflineRunResult result;
        try {
            result = agent.run(arguments, lines);
        } catch (CtlException e) {
            workspace.requireUninterrupted();
            if (e.exitCode() == ExitCode.USAGE) {
                return false;
            }
            throw e;
        }
        if (result.exitCode() != ExitCode.OK) {
            throw new CtlException(result.exitCode(), String.join("; ", result.remarks()));
        }
        if (state.isPresent()) {
            new LocalDisk().deleteTree(state.get());
        }
        state = kept;
        return true;
    }

    static JsonNode parse(String line) {
        try {
            return Json.mapper().readTree(line);
        } catch (JsonProcessingException e) {
            throw new CtlException(
                    ExitCode.FAILURE,
                    "raftkv-agent did not return JSON",
                    "check that both programs have the same version: raftkv-agent --version",
                    e);
        }
    }
}
