package io.raftkv.ctl.feature.status;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import java.time.Duration;
import picocli.CommandLine.Option;

/** Options for commands that can refresh their output periodically. */
final class RefreshOptions {
    @Option(
            names = {"-w", "--watch"},
            description = "Refresh the output until you press Ctrl-C.")
    private boolean watch;

    @Option(
            names = "--interval",
            paramLabel = "TIME",
            description = "Refresh interval for --watch (default: ${DEFAULT-VALUE}).")
    private String interval = "2s";

    boolean watch() {
        return watch;
    }

    Duration interval() {
        try {
            return HumanDuration.parse(interval);
        } catch (IllegalArgumentException e) {
            throw new CtlException(ExitCode.USAGE, "--interval: " + e.getMessage(), null, e);
        }
    }

    /** Waits until the next refresh. */
    void pause() {
        try {
            Thread.sleep(interval().toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
