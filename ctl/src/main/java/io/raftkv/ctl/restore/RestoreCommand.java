package io.raftkv.ctl.restore;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.RestoreTarget;
import io.raftkv.ctl.backup.BackupListCommand.BackupIds;
import io.raftkv.ctl.backup.KeyFileOption;
import io.raftkv.ctl.backup.RepositoryOption;
import io.raftkv.ctl.cli.ChangeOptions;
import io.raftkv.ctl.cli.Confirmation;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.CtlCommand.GroupCommand;
import io.raftkv.ctl.cli.GivenValue;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.context.HomePath;
import io.raftkv.ctl.output.CtlException;
import io.raftkv.ctl.output.HumanTime;
import io.raftkv.ctl.repository.BackupId;
import io.raftkv.ctl.repository.Repository;
import io.raftkv.ctl.restore.RestoreCommand.RestorePlanCommand;
import io.raftkv.ctl.restore.RestoreCommand.RestoreRunCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkvctl restore}. */
@Command(
        name = "restore",
        description = "Restore a cluster, a stopped node or selected keys from a backup.",
        subcommands = {RestorePlanCommand.class, RestoreRunCommand.class, RestoreKeysCommand.class})
public final class RestoreCommand extends GroupCommand {
    /** {@code raftkvctl restore plan}. */
    @Command(
            name = "plan",
            description = {
                "Preview a restore without changing anything.",
                "Local archives are verified. For a remote repository, the plan is based on the catalog where"
                        + " possible, without downloading or verifying the archives. The actual restore verifies"
                        + " every archive before it stops any node."
            },
            footer = {
                "raftkvctl restore plan latest --repo main",
                "raftkvctl restore plan --repo main --to-time '2h ago'"
            })
    static final class RestorePlanCommand extends CtlCommand {
        @Mixin
        private RestoreOptions options;

        @Override
        protected ExitCode run(Invocation invocation) throws IOException {
            try (Restore restore = Restore.prepare(invocation, options, true)) {
                invocation.print(restore.plan().report());
            }
            return ExitCode.OK;
        }
    }

    /** {@code raftkvctl restore run}. */
    @Command(
            name = "run",
            description = {
                "Restore a cluster or a stopped node from a backup.",
                "For a point-in-time restore, use --to-time or --to-index with any point that the backups cover.",
                "Every archive is verified before any node is stopped. The existing data is moved to"
                        + " another directory, not deleted.",
                "If the restore is interrupted, resume it with 'raftkvctl op resume' or roll it back with 'raftkvctl"
                        + " op abort'.",
                "Exits with code 6 if the target cluster contains keys and its cluster ID differs from the backup's."
                        + " To replace its data anyway, pass the target cluster's ID to --confirm.",
                "Exits with code 9 if an agent is using the data directory, 11 if an archive is corrupt,"
                        + " or 12 if the restore failed and was rolled back. Exits with code 20 if no backup"
                        + " covers the index or time, and reports the nearest restorable points."
            },
            footer = {
                "raftkvctl restore run latest --repo main",
                "raftkvctl restore run --repo main --to-time '2026-12-17 13:55'",
                "# Restore the data directory of a stopped node",
                "raftkvctl restore run before-upgrade.tar.gz --data-dir /var/lib/raftkv"
            })
    static final class RestoreRunCommand extends CtlCommand {
        @Mixin
        private RestoreOptions options;

        @Mixin
        private ChangeOptions change;

        @Override
        protected ExitCode run(Invocation invocation) throws IOException {
            try (Restore restore = Restore.prepare(invocation, options, change.dryRun())) {
                if (!isPermitted(invocation, restore)) {
                    return ExitCode.OK;
                }
                invocation.print(restore.run());
            }
            return ExitCode.OK;
        }

        /** Replacing another cluster's data takes more than a yes: the cluster's id, which nobody types by habit. */
        private boolean isPermitted(Invocation invocation, Restore restore) throws IOException {
            Confirmation confirmation = new Confirmation(invocation, change).aloud();
            Optional<String> other = restore.otherCluster();
            if (other.isEmpty()) {
                return confirmation.permits(restore.plan());
            }
            boolean asked = change.confirm().isEmpty() && invocation.canAsk();
            if (!change.dryRun() && !asked && !change.confirm().equals(other)) {
                throw new CtlException(
                        ExitCode.REFUSED,
                        "the backup is from another cluster, and would replace this one, " + other.get()
                                + "; nothing was changed",
                        "raftkvctl restore plan shows both clusters; to replace this cluster anyway: --confirm "
                                + other.get());
            }
            return confirmation.permits(restore.plan(), other.get());
        }
    }

    /** Up to which instant something is restored, and where its backups are. */
    static final class PointOptions {
        /** An age, such as {@code 2h ago}, is counted from here, however long it takes until it is used. */
        private final Instant begun = Instant.now();

        private List<String> what = List.of();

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
        PointOptions in(List<String> backups) {
            what = List.copyOf(backups);
            return this;
        }

        /** The instant that is asked for; empty for the end of what was named. */
        Optional<RestoreTarget> target() {
            if ((toIndex == null ? 0 : 1) + (toTime == null ? 0 : 1) + (latest ? 1 : 0) > 1) {
                throw new CtlException(ExitCode.USAGE, "specify only one of --to-index, --to-time and --latest");
            }
            if (toIndex != null) {
                return Optional.of(GivenValue.parse(() -> new RestoreTarget.AtIndex(toIndex)));
            }
            if (toTime != null) {
                Instant time = GivenValue.parse(() -> HumanTime.parse(toTime, begun, ZoneId.systemDefault()));
                return Optional.of(new RestoreTarget.AtTime(time));
            }
            return latest ? Optional.of(RestoreTarget.LATEST) : Optional.empty();
        }

        /** The same, up to the end of what is there. */
        PointOptions latest() {
            PointOptions last = new PointOptions();
            last.what = what;
            last.latest = true;
            last.repository = repository;
            last.keyFile = keyFile;
            return last;
        }

        /** Archives that were named by their paths; none when a repository is asked. */
        List<Path> files() {
            return isInRepository()
                    ? List.of()
                    : what.stream()
                            .map(file -> HomePath.of(file).toAbsolutePath().normalize())
                            .toList();
        }

        private boolean isInRepository() {
            return what.isEmpty()
                    || repository.isGiven()
                    || what.stream().anyMatch(each -> each.equals(Repository.LATEST) || BackupId.isMeantBy(each));
        }

        /** The backup of a repository that was named; empty for any. */
        Optional<String> id() {
            if (what.size() > 1) {
                throw new CtlException(
                        ExitCode.USAGE,
                        "specify only one ID: the earlier backups that it depends on are found automatically",
                        "or specify the paths of several archives");
            }
            return what.stream().filter(each -> !each.equals(Repository.LATEST)).findFirst();
        }

        /** Whether it was said what to restore at all. */
        boolean namesNothing() {
            return what.isEmpty() && toIndex == null && toTime == null && !latest;
        }

        RepositoryOption repository() {
            return repository;
        }

        KeyFileOption keyFile() {
            return keyFile;
        }
    }

    /** What is restored, up to which instant, and where to. */
    static final class RestoreOptions {
        @Parameters(
                arity = "0..*",
                paramLabel = "ID|FILE",
                completionCandidates = BackupIds.class,
                description = {
                    "A backup ID from a repository, 'latest' for the newest usable backup, or an archive file. A"
                            + " plain tar archive of a data directory is also accepted.",
                    "To restore a chain of files, list the full backup first, then its incremental"
                            + " backups in order."
                })
        private List<String> what = List.of();

        @Mixin
        private PointOptions point;

        @Option(
                names = "--new-cluster-id",
                description = "Restore as a new cluster, which can run alongside the original.")
        private boolean newClusterId;

        @Option(
                names = "--data-dir",
                paramLabel = "DIR",
                description = "Restore only this data directory, whose node must be stopped (default: restore"
                        + " the context's whole cluster).")
        private Path dataDirectory;

        @Mixin
        private NodeSelection nodes;

        PointOptions point() {
            return point.in(what);
        }

        NodeSelection nodes() {
            return nodes;
        }

        Optional<UUID> newClusterId() {
            return newClusterId ? Optional.of(UUID.randomUUID()) : Optional.empty();
        }

        /** {@code null} for the whole cluster */
        Path dataDirectory() {
            return dataDirectory == null ? null : dataDirectory.toAbsolutePath().normalize();
        }
    }

    /** Which nodes of the context a restore is for; without any of this, all. */
    static final class NodeSelection {
        @Option(
                names = "--node",
                paramLabel = "ID",
                description = "Restore only this node, as a single-node cluster on its host. The node must not"
                        + " be a member of a running cluster.")
        private String node;

        @Option(
                names = "--without",
                paramLabel = "ID",
                split = ",",
                description = "Exclude these nodes because their hosts are lost or down. If they return, they are"
                        + " fenced: they reject client requests.")
        private List<String> without = List.of();

        /** {@code null} for a cluster */
        String node() {
            return node;
        }

        List<String> without() {
            return without;
        }
    }
}
