package io.raftkv.ctl.feature.backup;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.service.repository.BackupChainLimit;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that enable incremental backups and set how often a full backup is created. */
final class IncrementalOptions {
    @Option(
            names = "--incremental",
            description = "Back up only the log since the newest backup in the repository. If that is not"
                    + " possible, create a full backup.")
    private boolean incremental;

    @Option(
            names = "--full-every",
            paramLabel = "TIME",
            description = "With --incremental: create a full backup when the last full backup reaches this age,"
                    + " e.g. 1d (default: 7d). A full backup is also created when the backup chain reaches 200"
                    + " backups.")
    private String fullEvery;

    @Option(
            names = "--full-at",
            paramLabel = "HH:MM",
            description = "With --incremental: create a full backup on the first run after this local time each"
                    + " day, however late that run is. Cannot be combined with --full-every.")
    private String fullAt;

    boolean isGiven() {
        return incremental;
    }

    /** Returns the backup chain's limit, or empty if every backup is full. */
    Optional<BackupChainLimit> limit() {
        if (fullEvery != null && fullAt != null) {
            throw new CtlException(ExitCode.USAGE, "specify only one of --full-every and --full-at");
        }
        if (!incremental && (fullEvery != null || fullAt != null)) {
            throw new CtlException(
                    ExitCode.USAGE,
                    (fullAt == null ? "--full-every" : "--full-at")
                            + " needs --incremental; without it, every backup is full");
        }
        if (!incremental) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    fullAt != null
                            ? BackupChainLimit.fullAt(LocalTime.parse(fullAt), ZoneId.systemDefault())
                            : new BackupChainLimit(
                                    fullEvery == null
                                            ? BackupChainLimit.DEFAULT_FULL_INTERVAL
                                            : HumanDuration.parse(fullEvery)));
        } catch (DateTimeParseException e) {
            throw new CtlException(
                    ExitCode.USAGE, "--full-at: '" + fullAt + "' is not a time of day such as 02:30", null, e);
        } catch (IllegalArgumentException e) {
            throw new CtlException(ExitCode.USAGE, "--full-every: " + e.getMessage(), null, e);
        }
    }

    /** Returns the command-line arguments that reproduce these options. */
    List<String> arguments() {
        if (limit().isEmpty()) {
            return List.of();
        }
        List<String> arguments = new ArrayList<>(List.of("--incremental"));
        arguments.addAll(fullEvery == null ? List.of() : List.of("--full-every", fullEvery));
        arguments.addAll(fullAt == null ? List.of() : List.of("--full-at", fullAt));
        return arguments;
    }
}
