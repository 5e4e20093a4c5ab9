package io.raftkv.ctl.feature.kv.history;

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
    private Optional<Path> state = Optional.empty();
    private int segments;

    SegmentReplayer(Invocation invocation, KeyHistoryQuery query, TemporaryRestoreDirectory workspace) {
        this.query = query;
        this.workspace = workspace;
        Path binary = AgentBinaryLocator.find(invocation.environment());
        this.agent =
                new OfflineAgentRunner(invocation.hosts().thisMachine(), binary.toString(), false).exitWithParent();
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
        Optional<Path> kept =
                request.changes() ? Optional.of(workspace.path().resolve("state-" + segments)) : Optional.empty();
        List<String> arguments = new ArrayList<>(List.of("history", "-o", "json"));
        arguments.addAll(query.keyArguments());
        arguments.addAll(request.arguments(query));
        state.ifPresent(earlier -> arguments.add("--after-state=" + earlier));
        kept.ifPresent(next -> arguments.add("--keep-state=" + next));
        arguments.addAll(
                List.of("--work-dir=" + workspace.path(), "--", log.directory().toString()));
        OfflineRunResult result;
        try {
            result = agent.run(arguments, withProgress);
        } catch (CtlException e) {
            workspace.requireUninterrupted();
            throw e;
        }
        if (result.exitCode() != ExitCode.OK) {
            throw new CtlException(result.exitCode(), String.join("; ", result.remarks()));
        }
        if (state.isPresent()) {
            new LocalDisk().deleteTree(state.get());
        }
        state = kept;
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
