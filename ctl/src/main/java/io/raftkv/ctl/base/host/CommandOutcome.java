package io.raftkv.ctl.base.host;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The result of a command on a host.
 *
 * @param output the unmodified standard output
 * @param errors the captured part of standard error, redacted
 */
public record CommandOutcome(int exitStatus, byte[] output, String errors) {
    public boolean isSuccess() {
        return exitStatus == 0;
    }

    public String text() {
        return new String(output, StandardCharsets.UTF_8);
    }

    public List<String> lines() {
        return text().lines().toList();
    }

    /** Returns the output's {@code name=value} lines, except those without a value. */
    public Map<String, String> properties() {
        return text().lines()
                .map(line -> line.split("=", 2))
                .filter(parts -> parts.length == 2 && !parts[1].isEmpty())
                .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1].strip(), (earlier, later) -> later));
    }
}
