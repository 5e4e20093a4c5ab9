package io.raftkv.ctl.feature.backup.options;

import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.service.repository.catalog.BackupChainLimit;
import io.raftkv.ctl.service.repository.catalog.ExtraFullBackupPolicy;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that set how often a full backup starts a new chain. */
public final class ChainLimitOptions {
    @Option(
            names = "--full-every",
            paramLabel = "TIME",
            description = "Create a full backup when the last full backup reaches this age (default: 7d with"
                    + " --incremental, 1d for continuous backup). A full backup is also created when the backup"
                    + " chain reaches 200 backups. Without this option or --full-at, continuous backup also creates"
                    + " a full backup whenever a restore would be slow.")
    private String fullEvery;

    @Option(
            names = "--full-at",
            paramLabel = "HH:MM",
            description = "For incremental or continuous backup: make the first backup after this local time each"
                    + " day a full backup, however late it is. Cannot be combined with --full-every.")
    private String fullAt;

    public BackupChainLimit limit(Duration defaultAge) {
        if (fullEvery != null && fullAt != null) {
            throw CtlException.usage("specify only one of --full-every and --full-at");
        }
        try {
            return fullAt != null
                    ? BackupChainLimit.fullAt(LocalTime.parse(fullAt), ZoneId.systemDefault())
                    : new BackupChainLimit(fullEvery == null ? defaultAge : HumanDuration.parse(fullEvery));
        } catch (DateTimeParseException e) {
            throw CtlException.usage("--full-at: '" + fullAt + "' is not a time of day such as 02:30", e);
        } catch (IllegalArgumentException e) {
            throw CtlException.usage("--full-every: " + e.getMessage(), e);
        }
    }

    /** Returns empty if the operator has chosen when full backups are created. */
    public Optional<ExtraFullBackupPolicy> extraFullBackups() {
        return fullEvery == null && fullAt == null
                ? Optional.of(new ExtraFullBackupPolicy(ExtraFullBackupPolicy.SLOW_ENTRIES))
                : Optional.empty();
    }

    /** Validates these options, and returns the command-line arguments that reproduce them. */
    public List<String> arguments() {
        limit(BackupChainLimit.DEFAULT_FULL_INTERVAL);
        if (fullAt != null) {
            return List.of("--full-at", fullAt);
        }
        return fullEvery == null ? List.of() : List.of("--full-every", fullEvery);
    }
}
