package io.raftkv.ctl.service.repository;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.backup.RestoreTarget;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.repository.catalog.BackupBranch;
import io.raftkv.ctl.service.repository.catalog.BackupChain;
import io.raftkv.ctl.service.repository.catalog.BackupChainResolver;
import io.raftkv.ctl.service.repository.catalog.BackupHistory;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.catalog.ChainSelection;
import io.raftkv.ctl.service.repository.catalog.PointNotCoveredException;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Selects the backup chain for a restore or a drill, from the history that the cluster is on.
 *
 * @param available the entries whose archives exist
 * @param live the state of the cluster that responds, if any
 * @param location the repository, for messages
 */
public record BackupSelector(
        BranchTree tree, List<CatalogEntry> available, Optional<HistoryPoint> live, String location) {

    public static BackupSelector of(Repository repository, Optional<HistoryPoint> live) throws IOException {
        List<CatalogEntry> available = repository.availableEntries();
        return new BackupSelector(BranchTree.read(repository), available, live, repository.location());
    }

    /**
     * Returns the cluster's current history.
     *
     * @throws CtlException {@link ExitCode#REFUSED} at a fork, with each branch's backup for the target
     */
    public BackupHistory history(String clusterId, RestoreTarget target) {
        if (tree.branches(clusterId).isEmpty()) {
            throw new CtlException(ExitCode.NOT_FOUND, location + " has no backup of cluster " + clusterId);
        }
        return tree.current(clusterId, live).orElseThrow(() -> choiceNeeded(clusterId, target));
    }

    /** Returns the newest backup of the given cluster, or else of the cluster that was backed up last. */
    public CatalogEntry latest(Optional<String> clusterId) {
        String cluster = clusterId
                .or(() -> tree.branches().stream()
                        .map(BackupBranch::tip)
                        .max(CatalogEntry.BY_CREATION_TIME)
                        .map(CatalogEntry::clusterId))
                .orElseThrow(() -> new CtlException(ExitCode.NOT_FOUND, location + " has no backups"));
        BackupHistory history = history(cluster, RestoreTarget.LATEST);
        CatalogEntry tip = history.tip().orElseThrow();
        return tip.undoesRestore() ? history.newest(available).orElse(tip) : tip;
    }

    /** Returns the chains of the cluster's current {@link #history}. */
    public BackupChainResolver chains(String clusterId) {
        return BackupChainResolver.of(available, history(clusterId, RestoreTarget.LATEST));
    }

    /**
     * Selects a chain from the cluster's current history. Other backups are used only if they are named.
     *
     * @throws CtlException {@link ExitCode#NOT_COVERED} if that history does not cover the target
     */
    public ChainSelection choose(String clusterId, RestoreTarget target) {
        BackupHistory history = history(clusterId, target);
        try {
            return BackupChainResolver.of(available, history).choose(target, location);
        } catch (PointNotCoveredException e) {

            CatalogEntry other = tree.branches().stream()
                    .flatMap(branch -> covering(new BackupHistory(List.of(branch)), target).stream())
                    .filter(entry -> !history.contains(entry)
                            && !(e.isAfterLastBackup() && entry.clusterId().equals(clusterId)))
                    .findFirst()
                    .orElseThrow(() -> e);
            boolean sameCluster = other.clusterId().equals(clusterId);
            throw new CtlException(
                    ExitCode.NOT_COVERED,
                    "no backup of " + (sameCluster ? "the current branch" : "this cluster") + " covers " + target
                            + "; backup " + other.id() + " covers it, but is from "
                            + (sameCluster ? "another branch" : "cluster " + other.clusterId()),
                    command(
                                    "to use that backup, specify its ID: raftkvctl restore plan %s --repo %s",
                                    other.id(), location)
                            + option(target),
                    e);
        }
    }

    /**
     * Selects a chain from the named backup, its ancestors and its descendants. If its descendants are on several
     * branches, only those on the current branch are used.
     */
    public BackupChain chooseWith(CatalogEntry named, RestoreTarget target) {
        List<BackupBranch> own = tree.containing(named);
        Optional<BackupBranch> branch = own.size() == 1
                ? Optional.of(own.get(0))
                : tree.protecting(named.clusterId(), live).branches().stream()
                        .filter(each -> each.contains(named))
                        .findFirst()
                        .or(() -> own.stream().findFirst().flatMap(each -> each.upTo(named.end())))
                        .or(() -> Optional.of(new BackupBranch(List.of(named))));
        return BackupChainResolver.of(
                        available, new BackupHistory(branch.stream().toList()))
                .chooseWith(named.id(), target, location)
                .chain();
    }

    /** Describes the cluster's histories and overwritten backups that the selected backup is not part of, for a plan. */
    public List<String> notesOnOtherBranches(CatalogEntry selected) {
        Stream<String> overwritten = available.stream()
                .filter(entry -> entry.lastStampMillis() > selected.lastStampMillis()
                        && entry.clusterId().equals(selected.clusterId())
                        && (tree.containing(entry).isEmpty()
                                || live.filter(entry::isOverwrittenAt).isPresent()))
                .map(entry ->
                        entry.describe() + " is not used, because the cluster has discarded its unconfirmed tail");
        Stream<String> forks = tree.histories().stream()
                .filter(history -> !history.contains(selected))
                .flatMap(history -> history.tip().stream())
                .filter(tip -> tip.clusterId().equals(selected.clusterId()))
                .map(tip -> "another branch of this cluster is not used; its newest backup is " + tip.describe());
        return Stream.concat(forks, overwritten).toList();
    }

    private CtlException choiceNeeded(String clusterId, RestoreTarget target) {
        Optional<HistoryPoint> running = live.filter(point -> point.clusterId().equals(clusterId));
        List<String> candidates = Stream.concat(
                        tree.candidates(clusterId).stream(), running.map(tree::historyAt).stream())
                .flatMap(history -> covering(history, target).stream())
                .distinct()
                .sorted(Comparator.comparing(this::isRolledBack))
                .map(entry -> entry.describe() + (isRolledBack(entry) ? " from a restore that was rolled back" : ""))
                .toList();
        String doubt = running.isEmpty()
                ? "no running cluster shows which branch is current"
                : tree.branchesAt(running.get()).isEmpty()
                        ? "the running cluster has had no backup since the fork"
                        : "the running cluster does not show which branch is current";
        return CtlException.refused(
                "the cluster's history has forked, and " + doubt
                        + (candidates.isEmpty()
                                ? "; no branch covers " + target
                                : "; the candidates are " + String.join(" and ", candidates)),
                command(
                        "repeat the command with a backup ID; to compare the branches: raftkvctl backup branch list --repo %s",
                        location));
    }

    private boolean isRolledBack(CatalogEntry entry) {
        return tree.containing(entry).stream()
                .anyMatch(branch -> tree.rollbackOf(branch).isPresent());
    }

    private Optional<CatalogEntry> covering(BackupHistory history, RestoreTarget target) {
        try {
            return Optional.of(BackupChainResolver.of(available, history)
                    .choose(target, location)
                    .chain()
                    .end());
        } catch (CtlException notCovered) {
            return Optional.empty();
        }
    }

    private static String option(RestoreTarget target) {
        if (target instanceof RestoreTarget.AtIndex at) {
            return command(" --to-index %s", at.wanted());
        }
        return target instanceof RestoreTarget.AtTime ? command(" --to-time %s", target) : "";
    }
}
