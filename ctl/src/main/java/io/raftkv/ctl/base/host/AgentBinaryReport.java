package io.raftkv.ctl.base.host;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.raftkv.api.Json;
import io.raftkv.api.node.AgentBinaryInfo;
import java.util.List;

/**
 * The version, formats and configuration errors that an agent binary reports.
 *
 * @param problems the errors that would prevent a start with the node's configuration; empty if there are none
 */
public record AgentBinaryReport(AgentBinaryInfo program, List<String> problems) {

    public AgentBinaryReport {
        problems = List.copyOf(problems);
    }

    /** @param output the binary's version information, followed by one line per problem */
    public static AgentBinaryReport parse(String node, List<String> output) {
        String first = output.isEmpty() ? "" : output.get(0);
        List<String> problems = output.stream().skip(1).toList();
        try {
            return new AgentBinaryReport(Json.mapper().readValue(first, AgentBinaryInfo.class), problems);
        } catch (JsonProcessingException e) {
            throw new HostException(
                    HostProblem.HOST_COMMAND_FAILED,
                    node + ": the new binary does not run on the host"
                            + (first.isEmpty() ? "" : "; its output: " + first),
                    "it must be version 1.6.0 or later, and needs Java 17 or later: java -version",
                    e);
        }
    }
}
