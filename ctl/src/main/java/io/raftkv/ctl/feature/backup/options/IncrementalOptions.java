package io.raftkv.ctl.feature.backup.options;

import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.repository.catalog.BackupChainLimit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that enable incremental backups and set how often a full backup is created. */
public final class IncrementalOptions {
    @Option(
            names = "--incremental",
            description = "Back up only the log since the newest backup in the repository. If that is not"
                    + " possible, create a full backup.")
    private boolean incremental;

    @Mixin
    private ChainLimitOptions chainLimit = new ChainLimitOptions();

    public static IncrementalOptions of(boolean incremental) {
        IncrementalOptions options = new IncrementalOptions();
        options.incremental = incremental;
        return options;
    }

    public boolean isGiven() {
        return incremental;
    }

    public ChainLimitOptions chainLimit() {
        return chainLimit;
    }

    /** Returns the backup chain's limit, or empty if every backup is full. */
    public Optional<BackupChainLimit> limit() {
        if (!incremental && !chainLimit.arguments().isEmpty()) {
            throw CtlException.usage(
                    chainLimit.arguments().get(0) + " needs --incremental; without it, every backup is full");
        }
        return incremental ? Optional.of(chainLimit.limit(BackupChainLimit.DEFAULT_FULL_INTERVAL)) : Optional.empty();
    }

    /** Returns the command-line arguments that reproduce these options. */
    public List<String> arguments() {
        return limit().isEmpty()
                ? List.of()
                : Stream.concat(Stream.of("--incremental"), chainLimit.arguments().stream())
                        .toList();
    }
}
