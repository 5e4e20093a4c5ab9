package io.raftkv.ctl.feature.status;

import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.cli.OptionValueParser;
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
        return OptionValueParser.parse("--interval", () -> HumanDuration.parse(interval));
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
