package io.raftkv.ctl.feature.backup.options;

import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.cli.OptionValueParser;
import io.raftkv.ctl.service.repository.Repository;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The {@code --interval} option of continuous backup. */
public final class IntervalOption {
    private static final Duration DEFAULT = Duration.ofSeconds(10);

    /** Locked archives cannot be merged, and every upload extends the lock of its whole chain. */
    private static final Duration DEFAULT_WITH_OBJECT_LOCK = Duration.ofMinutes(5);

    private static final Duration MIN = Duration.ofMillis(100);
    private static final Duration MAX = Duration.ofHours(1);

    @Option(
            names = "--interval",
            paramLabel = "TIME",
            description = "Time between the uploads of continuous backup (default: 10s, or 5m with object lock).")
    private String interval;

    public Duration forRepository(Repository repository) {
        return given().orElse(repository.lockFor().isPresent() ? DEFAULT_WITH_OBJECT_LOCK : DEFAULT);
    }

    public Optional<Duration> given() {
        Optional<Duration> given =
                Optional.ofNullable(interval).map(text -> OptionValueParser.parse(() -> HumanDuration.parse(text)));
        if (given.filter(time -> time.compareTo(MIN) < 0 || time.compareTo(MAX) > 0)
                .isPresent()) {
            throw CtlException.usage("--interval must be between 100ms and 1h, but is " + interval);
        }
        return given;
    }

    /** Returns the command-line arguments that reproduce this option. */
    public List<String> arguments() {
        return given().isEmpty() ? List.of() : List.of("--interval", interval);
    }
}
