package io.raftkv.ctl.base.host;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.raftkv.api.Json;
import io.raftkv.api.node.AgentBinaryInfo;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The version, formats and configuration errors that an agent binary reports.
 *
 * @param problems the errors that would prevent a start with the node's configuration; empty if there are none
 */
public record AgentBinaryReport(AgentBinaryInfo program, List<String> problems) {
    /** Matches the output of version 1.0.0, which cannot report its formats. */
    private static final Pattern VERSION_LINE = Pattern.compile("raftkv-agent (\\S+) revision=(\\S+) .*");

    /**
     * Matches JVM messages that versions 1.0 and 1.1 mix into their output, such as a warning about a class archive
     * from another Java version.
     */
    private static final Pattern JVM_LOG_LINE = Pattern.compile("\\[[0-9.,]+s]\\[(warning|error) *].*");

    private static final Map<String, Integer> VERSION_1_0_FORMATS =
            Map.of("wal", 1, "snapshot", 1, "command", 1, "backup", 2, "protocol", 1);

    public AgentBinaryReport {
        problems = List.copyOf(problems);
    }

    /** @param output the binary's version information, followed by one line per problem */
    public static AgentBinaryReport parse(String node, List<String> output) {
        List<String> lines =
                output.stream().filter(JVM_LOG_LINE.asMatchPredicate().negate()).toList();
        String first = lines.isEmpty() ? output.stream().findFirst().orElse("") : lines.get(0);
        List<String> problems = lines.stream().skip(1).toList();
        Matcher version = VERSION_LINE.matcher(first);
        if (version.matches()) {
            return new AgentBinaryReport(
                    new AgentBinaryInfo(
                            version.group(1), version.group(2), VERSION_1_0_FORMATS, VERSION_1_0_FORMATS, Map.of()),
                    problems);
        }
        try {
            return new AgentBinaryReport(Json.mapper().readValue(first, AgentBinaryInfo.class), problems);
        } catch (JsonProcessingException e) {
            throw new HostException(
                    HostProblem.HOST_COMMAND_FAILED,
                    node + ": the new binary does not run on the host"
                            + (first.isEmpty() ? "" : "; its output: " + first),
                    "it needs Java 17 or later: java -version",
                    e);
        }
    }
}
