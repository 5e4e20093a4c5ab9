package io.raftkv.ctl.base.host;

import io.raftkv.api.ExitCode;
import java.util.List;

/**
 * The exit code and diagnostics of an offline command.
 *
 * @param remarks warnings and advice, one per line
 */
public record OfflineRunResult(ExitCode exitCode, List<String> remarks) {
    public OfflineRunResult {
        remarks = List.copyOf(remarks);
    }
}
