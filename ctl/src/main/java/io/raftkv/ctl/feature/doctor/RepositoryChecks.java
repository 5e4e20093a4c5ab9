package io.raftkv.ctl.feature.doctor;

import static io.raftkv.ctl.base.remedy.ActionKind.COMMAND;
import static io.raftkv.ctl.base.remedy.ActionKind.INSPECT;
import static io.raftkv.ctl.base.remedy.ActionKind.MANUAL;
import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.FindingCode;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.RemoteStorageException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.LiveHistory;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.service.repository.BranchTree;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.catalog.BackupHistory;
import io.raftkv.ctl.service.schedule.ScheduleCoverage;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Checks that the backup repositories are readable and have recent backups and drills. */
final class RepositoryChecks {
    private static final Duration BACKUP_AGE_MAX = Duration.ofHours(26);
    private static final Duration DRILL_AGE_MAX = Duration.ofDays(35);

    private final Invocation invocation;
    private final String clusterId;
    private final Consumer<String> skipped;
    private final List<DoctorFinding> findings = new ArrayList<>();

    private RepositoryChecks(Invocation invocation, String clusterId, Consumer<String> skipped) {
        this.invocation = invocation;
        this.clusterId = clusterId;
        this.skipped = skipped;
    }

    /**
     * Checks the backups in the repositories that this machine has configured or copies to. Other backups may exist
     * elsewhere.
     */
    static List<DoctorFinding> of(Invocation invocation, ClusterStatus status, Consumer<String> skipped) {
        if (status.clusterId() == null) {
            return List.of();
        }
        RepositoryChecks checks = new RepositoryChecks(invocation, status.clusterId(), skipped);
        Set<String> checked = new HashSet<>();
        Map<String, NamedRepository> copies = new LinkedHashMap<>();
        for (NamedRepository location : invocation.contextStore().repositories()) {
            String remedy = command("raftkvctl backup create --repo %s", location.name());
            if (checks.checkRepository(location, false, remedy)) {
                checked.add(location.address().key());
                ScheduleCoverage.copyTargets(invocation.environment(), RepositoryOption.owner(invocation, location))
                        .forEach(copy -> copies.put(
                                command("raftkvctl backup copy --repo %s --to %s", location.name(), copy.name()),
                                copy));
            }
        }
        copies.forEach((remedy, copy) -> {
            if (checked.add(copy.address().key())) {
                checks.checkRepository(copy, true, remedy);
            }
        });
        return checks.findings;
    }

    /**
     * @param expected whether the repository is expected to contain backups of this cluster
     * @return whether the repository contains such backups or is expected to
     */
    private boolean checkRepository(NamedRepository location, boolean expected, String remedy) {
        try {
            Repository repository = RepositoryOption.open(invocation, location);
            if (repository.ofCluster(clusterId).isEmpty() && !expected) {
                return false;
            }
            checkBackups(location.name(), repository, expected, remedy);
        } catch (IOException | CtlException e) {
            if (CtlException.exitCodeOf(e) == ExitCode.NOT_FOUND
                    && location.address().directory().isPresent()) {
                return checkMissingDirectory(location, expected);
            }
            findings.add(DoctorFinding.failure(
                    FindingCode.REPOSITORY,
                    null,
                    "the repository " + location.name() + " cannot be read: " + ErrorMessages.of(e),
                    "the backups in this repository cannot be checked",
                    // Prefer the exception's remedy, because a repository that cannot be opened cannot be checked.
                    remedyOf(e)
                            .map(MANUAL::instruct)
                            .orElse(INSPECT.run(command("raftkvctl repo check --repo %s", location.name())))));
        }
        return true;
    }

    /** A context is shared between workstations, so a directory is expected only on the machine that backs up to it. */
    private boolean checkMissingDirectory(NamedRepository location, boolean isCopy) {
        String absent = "the repository " + location.name() + " is not in "
                + location.address().text();
        if (isCopy
                || ScheduleCoverage.of(invocation.environment(), RepositoryOption.owner(invocation, location))
                        .backups()) {
            findings.add(DoctorFinding.failure(
                    FindingCode.REPOSITORY,
                    null,
                    absent,
                    "this machine's scheduled backups fail",
                    MANUAL.instruct("mount the repository's disk")));
        } else {
            skipped.accept(absent + " on this machine, so its backups were not checked");
        }
        return isCopy;
    }

    private static Optional<String> remedyOf(Exception failure) {
        if (failure instanceof RemoteStorageException storage) {
            return storage.remedy();
        }
        return failure instanceof CtlException known ? known.remedy() : Optional.empty();
    }

    private void checkBackups(String name, Repository repository, boolean isCopy, String remedy) throws IOException {
        Optional<HistoryPoint> live = LiveHistory.find(invocation);
        BranchTree tree = BranchTree.read(repository);
        if (tree.hasFork(Set.of(clusterId))) {
            findings.add(DoctorFinding.warning(
                    FindingCode.BACKUP_FORK,
                    null,
                    name + " has backups of several branches of this cluster",
                    "old branches are never pruned completely, and a restore without a running cluster may need a backup ID",
                    INSPECT.run(command("raftkvctl backup branch list --repo %s", name))));
        }
        BackupHistory history = tree.protecting(clusterId, live);
        checkNewestChain(name, repository, history, isCopy, remedy).ifPresent(findings::add);
        Optional<Duration> age = history.newest(repository.verifiedEntries())
                .map(entry -> Duration.between(Instant.ofEpochMilli(entry.createdMillis()), Instant.now()));
        if (!tree.isUndetermined(clusterId, live) && (age.isEmpty() || age.get().compareTo(BACKUP_AGE_MAX) > 0)) {
            findings.add(DoctorFinding.failure(
                    FindingCode.BACKUP_AGE,
                    null,
                    "the newest verified backup in " + name + " is "
                            + age.map(time -> time.toHours() + " hours old").orElse("missing"),
                    "if the cluster is lost, writes that are not in a backup cannot be restored",
                    COMMAND.run(remedy)));
        }
        Optional<Duration> drill = Optional.ofNullable(
                        repository.lastDrills().of(Optional.of(clusterId)).good())
                .map(good ->
                        Duration.between(Instant.ofEpochMilli(good.outcome().atMillis()), Instant.now()));
        if (drill.isPresent() && drill.get().compareTo(DRILL_AGE_MAX) > 0) {
            findings.add(DoctorFinding.warning(
                    FindingCode.DRILL_AGE,
                    null,
                    "the last restore drill from " + name + " was " + HumanDuration.format(drill.get()) + " ago",
                    "no recent drill has verified that the backups can be restored",
                    COMMAND.run(command("raftkvctl backup drill --repo %s", name))));
        }
    }

    private static Optional<DoctorFinding> checkNewestChain(
            String name, Repository repository, BackupHistory history, boolean isCopy, String remedy)
            throws IOException {
        Map<String, String> problems = repository.problems();
        return history.newest(repository.catalog().entries())
                .filter(entry -> problems.containsKey(entry.id()))
                .map(entry -> DoctorFinding.failure(
                        FindingCode.BACKUP_BROKEN,
                        null,
                        "the newest backup in " + name + " cannot be restored: " + problems.get(entry.id()),
                        "recent writes are not protected until a new chain starts",
                        entry.mergeLevel() == null || isCopy
                                ? COMMAND.run(remedy)
                                : MANUAL.run(command("sudo systemctl restart raftkv-follow-%s", name))
                                        .labeled("restart continuous backup on its host")));
    }
}
