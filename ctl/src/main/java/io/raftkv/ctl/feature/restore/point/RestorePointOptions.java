package io.raftkv.ctl.feature.restore.point;

import io.raftkv.backup.RestoreTarget;
import io.raftkv.ctl.base.context.TildeExpander;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanTime;
import io.raftkv.ctl.cli.KeyFileOption;
import io.raftkv.ctl.cli.OptionValueParser;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.catalog.BackupId;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Command-line options that select a restore point and the location of its backups. */
public final class RestorePointOptions {
    /** The fixed reference for relative times such as {@code 2h ago}, regardless of when they are evaluated. */
    private final Instant startedAt = Instant.now();

    private List<String> sources = List.of();

    @Option(names = "--to-index", paramLabel = "N", description = "Restore up to this log entry.")
    private Long toIndex;

    @Option(
            names = "--to-time",
            paramLabel = "TIME",
            description = "Restore up to this time: '2026-12-17T02:00:00Z', '2026-12-17 03:00' (local time), or '2h"
                    + " ago'.")
    private String toTime;

    @Option(
            names = "--latest",
            description = "Restore up to the newest log entry that is backed up. To choose a backup"
                    + " by its age instead, pass 'latest' as the backup ID.")
    private boolean latest;

    @Mixin
    private RepositoryOption repository;

    @Mixin
    private KeyFileOption keyFile;

    /**
     * Sets the backups to restore from.
     *
     * @param backups an ID, {@code latest} or file paths; empty for any backup in the repository
     */
    public RestorePointOptions withBackups(List<String> backups) {
        sources = List.copyOf(backups);
        return this;
    }

    /** Returns the requested target, or empty for the end of the named backup. */
    public Optional<RestoreTarget> target() {
        if ((toIndex == null ? 0 : 1) + (toTime == null ? 0 : 1) + (latest ? 1 : 0) > 1) {
            throw CtlException.usage("specify only one of --to-index, --to-time and --latest");
        }
        if (toIndex != null) {
            return Optional.of(OptionValueParser.parse(() -> new RestoreTarget.AtIndex(toIndex)));
        }
        if (toTime != null) {
            Instant time = OptionValueParser.parse(() -> HumanTime.parse(toTime, startedAt, ZoneId.systemDefault()));
            return Optional.of(new RestoreTarget.AtTime(time));
        }
        return latest ? Optional.of(RestoreTarget.LATEST) : Optional.empty();
    }

    /** Returns a copy of these options that targets the latest available entry. */
    public RestorePointOptions latest() {
        RestorePointOptions last = new RestorePointOptions();
        last.sources = sources;
        last.latest = true;
        last.repository = repository;
        last.keyFile = keyFile;
        return last;
    }

    /** Returns the archives given by path, or an empty list if a repository is used. */
    List<Path> files() {
        return isInRepository()
                ? List.of()
                : sources.stream()
                        .map(file -> TildeExpander.of(file).toAbsolutePath().normalize())
                        .toList();
    }

    private boolean isInRepository() {
        return sources.isEmpty()
                || repository.isGiven()
                || sources.stream().anyMatch(each -> each.equals(Repository.LATEST) || BackupId.isReference(each));
    }

    /** Returns the requested backup ID, or empty for any backup. */
    Optional<String> id() {
        if (sources.size() > 1) {
            throw CtlException.usage(
                    "specify only one ID: the earlier backups that it depends on are found automatically",
                    "or specify the paths of several archives");
        }
        return sources.stream().filter(each -> !each.equals(Repository.LATEST)).findFirst();
    }

    /** Returns whether neither a backup nor a target was specified. */
    boolean isUnspecified() {
        return sources.isEmpty() && toIndex == null && toTime == null && !latest;
    }

    public RepositoryOption repository() {
        return repository;
    }

    KeyFileOption keyFile() {
        return keyFile;
    }
}
