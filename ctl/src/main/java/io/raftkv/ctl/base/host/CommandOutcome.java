package io.raftkv.ctl.base.host;

import java.nio.charset.StandardCharsets;
import java.util.List;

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
}
