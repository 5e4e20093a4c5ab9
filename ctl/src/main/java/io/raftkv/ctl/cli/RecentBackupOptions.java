package io.raftkv.ctl.cli;

import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Hazard;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.service.repository.BranchTree;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that require a recent verified backup before a risky operation. If none exists, one is created first. */
public final class RecentBackupOptions {
    private static final Duration AGE_MAX = Duration.ofDays(1);

    @Mixin
    private RepositoryOption repository;

    @Option(
            names = "--backup-age",
            paramLabel = "TIME",
            description = "Maximum age of the last verified backup (default: 1d). If there is no such backup, one"
                    + " is created first.")
    private String age;

    @Option(names = "--no-backup", description = "Do not require a recent backup.")
    private boolean none;

    /** Creates an incremental backup, or a full backup if the nodes no longer have the required log. */
    public static void createIncremental(Invocation invocation, NamedRepository location) throws IOException {
        invocation.commands().createBackup(invocation, location, true);
    }

    /** Returns the backup to create, or empty if a recent one exists or none is required. */
    public Optional<RequiredBackup> requiredBackup(Invocation invocation, ClusterStatus status) throws IOException {
        if (none) {
            return Optional.empty();
        }
        NamedRepository location;
        try {
            location = repository.location(invocation);
        } catch (CtlException e) {
            throw Hazard.NO_BACKUP.refusal(
                    e.exitCode(),
                    "this operation requires a backup: " + e.getMessage(),
                    e.remedySteps().orElse("--repo DIR"));
        }
        Duration maxAge = age == null ? AGE_MAX : OptionValueParser.duration("--backup-age", age);
        Repository opened = RepositoryOption.open(invocation, location);
        Optional<CatalogEntry> newest = BranchTree.read(opened)
                .protecting(status.clusterId(), LiveHistory.find(invocation))
                .newest(opened.verifiedEntries());
        if (newest.isEmpty()) {
            return Optional.of(new RequiredBackup(location, "it has no verified backup of this cluster"));
        }
        Duration backupAge = Duration.between(newest.get().backupId().startedAt(), Instant.now());
        return backupAge.compareTo(maxAge) <= 0
                ? Optional.empty()
                : Optional.of(new RequiredBackup(
                        location, "its newest backup is " + HumanDuration.format(backupAge) + " old"));
    }
}
