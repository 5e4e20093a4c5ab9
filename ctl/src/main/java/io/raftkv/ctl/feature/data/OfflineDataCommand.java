package io.raftkv.ctl.feature.data;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.host.OfflineAgentRunner;
import io.raftkv.ctl.base.host.OfflineRunResult;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.base.output.OutputFormat;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.DataDirectoryLocation;
import io.raftkv.ctl.cli.DataDirectoryOptions;
import io.raftkv.ctl.cli.Invocation;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Mixin;

/** Base class for commands that run the agent binary on a stopped node's data. */
abstract class OfflineDataCommand extends CtlCommand {
    @Mixin
    private DataDirectoryOptions stopped;

    /** Returns the arguments for {@code raftkv-agent offline}, excluding the format and directory. */
    abstract List<String> arguments();

    /** Returns whether the result is a stream of objects, one per line. */
    boolean isStream() {
        return false;
    }

    @Override
    protected ExitCode run(Invocation invocation) {
        DataDirectoryLocation location = stopped.resolve(invocation);
        return runAndPrint(
                invocation.output(), location.agent(), arguments(), List.of(location.directory()), isStream());
    }

    /**
     * Runs the agent binary and prints its result in the requested format.
     *
     * @param stream whether the result is a stream of objects, one per line
     */
    static ExitCode runAndPrint(
            Output output, OfflineAgentRunner agent, List<String> options, List<String> paths, boolean stream) {
        boolean structured = output.format() == OutputFormat.JSON || output.format() == OutputFormat.YAML;
        List<String> arguments = new ArrayList<>(options);
        arguments.addAll(List.of("-o", structured ? "json" : "table", "--"));
        arguments.addAll(paths);
        StringBuilder buffer = new StringBuilder();
        OfflineRunResult result = agent.run(arguments, line -> {
            if (!structured) {
                output.printLine(line);
            } else if (stream) {
                output.printRefreshed(report(line));
            } else {
                buffer.append(line).append('\n');
            }
        });
        if (!buffer.isEmpty()) {
            output.print(report(buffer.toString()));
        }
        result.remarks().forEach(output::info);
        return result.exitCode();
    }

    private static CommandReport report(String json) {
        try {
            ObjectNode data = (ObjectNode) Json.mapper().readTree(json);
            JsonNode kind = data.remove("kind");
            return CommandReport.of(kind.asText(), data);
        } catch (JsonProcessingException | ClassCastException e) {
            throw new CtlException(
                    ExitCode.FAILURE,
                    "raftkv-agent on that host did not return JSON: " + json.strip(),
                    "check that the CLI and the agent have the same version: raftkv-agent --version",
                    e);
        }
    }
}
