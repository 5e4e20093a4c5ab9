package io.raftkv.ctl.base.host;

import io.raftkv.api.ExitCode;
import java.util.List;

/** @param remarks warnings and advice beside the result, a line each */
public record OfflineRunResult(ExitCode exitCode, List<String> remarks) {
    public OfflineRunResult {
        remarks = List.copyOf(remarks);
    }
}
