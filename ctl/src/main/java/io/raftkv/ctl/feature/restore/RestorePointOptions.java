package io.raftkv.ctl.feature.restore;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.RestoreTarget;
import io.raftkv.ctl.base.context.TildeExpander;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanTime;
import io.raftkv.ctl.cli.KeyFileOption;
import io.raftkv.ctl.cli.OptionValues;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.service.repository.BackupId;
import io.raftkv.ctl.service.repository.Repository;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Up to which instant something is restored, and where its backups are. */
final class RestorePointOptions {
    /** An age, such as {@code 2h ago}, is counted from here, however long it takes until it is used. */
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

    /** @param backups as they were named: an id, latest, or files; none for any of the repository */
    RestorePointOptions withBackups(List<String> backups) {
        sources = List.copyOf(backups);
        return this;
    }

    /** The instant that is asked for; empty for the end of what was named. */
    Optional<RestoreTarget> target() {
        if ((toIndex == null ? 0 : 1) + (toTime == null ? 0 : 1) + (latest ? 1 : 0) > 1) {
            throw new CtlException(ExitCode.USAGE, "specify only one of --to-index, --to-time and --latest");
        }
        if (toIndex != null) {
            return Optional.of(OptionValues.parse(() -> new RestoreTarget.AtIndex(toIndex)));
        }
        if (toTime != null) {
            Instant time = OptionValues.parse(() -> HumanTime.parse(toTime, startedAt, ZoneId.systemDefault()));
            return Optional.of(new RestoreTarget.AtTime(time));
        }
        return latest ? Optional.of(RestoreTarget.LATEST) : Optional.empty();
    }

    /** The same, up to the end of what is there. */
    RestorePointOptions latest() {
        RestorePointOptions last = new RestorePointOptions();
        last.sources = sources;
        last.latest = true;
        last.repository = repository;
        last.keyFile = keyFile;
        return last;
    }

    /** Archives that were named by their paths; none when a repository is asked. */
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

    /** The backup of a repository that was named; empty for any. */
    Optional<String> id() {
        if (sources.size() > 1) {
            throw new CtlException(
                    ExitCode.USAGE,
                    "specify only one ID: the earlier backups that it depends on are found automatically",
                    "or specify the paths of several archives");
        }
        return sources.stream().filter(each -> !each.equals(Repository.LATEST)).findFirst();
    }

    /** Whether it was said what to restore at all. */
    boolean isUnspecified() {
        return sources.isEmpty() && toIndex == null && toTime == null && !latest;
    }

    RepositoryOption repository() {
        return repository;
    }

    KeyFileOption keyFile() {
        return keyFile;
    }
}
