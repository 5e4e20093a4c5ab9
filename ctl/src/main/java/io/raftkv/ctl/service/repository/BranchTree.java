package io.raftkv.ctl.service.repository;

import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.ctl.service.repository.catalog.BackupBranch;
import io.raftkv.ctl.service.repository.catalog.BackupHistory;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The branches of a repository's backups, and which branches have replaced others. A higher epoch does not make a
 * branch current, because a restore can be rolled back or be a rehearsal. See
 * {@code agent/docs/adr/0011-backup-branches.md}.
 */
public final class BranchTree {
    private final List<BackupBranch> branches;
    private final List<Succession> successions;
    private final List<Rollback> rollbacks;

    private BranchTree(List<BackupBranch> branches, List<Succession> successions, List<Rollback> rollbacks) {
        this.branches = branches;
        this.successions = successions;
        this.rollbacks = rollbacks;
    }

    /** @param entries all catalog entries, because a backup without an archive is still evidence of a fork */
    public static BranchTree of(List<CatalogEntry> entries, List<Succession> successions) {
        return of(entries, successions, List.of());
    }

    static BranchTree of(List<CatalogEntry> entries, List<Succession> successions, List<Rollback> rollbacks) {
        return new BranchTree(BackupBranch.split(entries), successions, rollbacks);
    }

    public static BranchTree read(Repository repository) throws IOException {
        return new SuccessionFile(repository).treeOf(repository.catalog().entries());
    }

    /** Returns the branches of all clusters, highest epoch first. */
    public List<BackupBranch> branches() {
        return branches;
    }

    public List<BackupBranch> branches(String clusterId) {
        return branches.stream()
                .filter(branch -> branch.tip().clusterId().equals(clusterId))
                .toList();
    }

    List<Succession> successions() {
        return successions;
    }

    List<Rollback> rollbacks() {
        return rollbacks;
    }

    public Optional<Rollback> rollbackOf(BackupBranch branch) {
        return rollbacks.stream().filter(rollback -> rollback.ended(branch)).findFirst();
    }

    /** Returns this tree with the record, unless the repository has no backups of that cluster. */
    public BranchTree afterRollback(Rollback rollback) {
        return branches(rollback.clusterId()).isEmpty()
                ? this
                : new BranchTree(
                        branches,
                        successions,
                        Stream.concat(rollbacks.stream(), Stream.of(rollback))
                                .distinct()
                                .toList());
    }

    /** Returns the backups that belong to no other branch. */
    public List<CatalogEntry> exclusiveTo(BackupBranch branch) {
        return branch.entries().stream()
                .filter(entry -> containing(entry).size() == 1)
                .toList();
    }

    public List<BackupBranch> containing(CatalogEntry entry) {
        return branches.stream().filter(branch -> branch.contains(entry)).toList();
    }

    /**
     * Returns the branches that a cluster at this point may be on. There is none if it has had no backup since a
     * restore or a fork, and there can be several if only its epoch is known.
     */
    public List<BackupBranch> branchesAt(HistoryPoint point) {
        List<BackupBranch> ahead = branches.stream()
                .filter(branch -> point.leadsTo(branch.tip().end()))
                .toList();
        return ahead.isEmpty()
                ? backupsUpTo(point).stream()
                        .flatMap(past -> branches.stream()
                                .filter(branch -> branch.equals(past)
                                        || (branch.contains(past.tip()) && branch.isOverwrittenAt(point))))
                        .toList()
                : ahead;
    }

    private Optional<BackupBranch> backupsUpTo(HistoryPoint point) {
        return branches.stream()
                .flatMap(branch -> branch.upTo(point).stream())
                .max(Comparator.comparing(BackupBranch::tip, BackupBranch.ORDER));
    }

    /** Returns the backups that are known to be in the past of a cluster at this point. */
    public BackupHistory historyAt(HistoryPoint point) {
        return history(
                branchesAt(point).stream().findFirst().or(() -> backupsUpTo(point)),
                other -> hasReplaced(point, other));
    }

    /** Returns the histories that no other history is known to have replaced. Together, they contain every backup. */
    public List<BackupHistory> histories() {
        return unreplaced(
                branches,
                branch -> history(
                        Optional.of(branch), other -> hasReplaced(branch.tip().end(), other)));
    }

    /** Returns whether a cluster has several {@link #histories}. An empty set selects all clusters. */
    public boolean hasFork(Set<String> clusterIds) {
        List<String> owners = histories().stream()
                .map(history -> history.tip().orElseThrow().clusterId())
                .filter(id -> clusterIds.isEmpty() || clusterIds.contains(id))
                .toList();
        return Set.copyOf(owners).size() < owners.size();
    }

    /** Returns the histories that the cluster may be on, judging by the repository alone. */
    public List<BackupHistory> candidates(String clusterId) {
        return unreplaced(branches(clusterId), this::presumedHistory);
    }

    /**
     * Returns the history that a restore uses, or empty if the operator must choose.
     *
     * @param live the state of the cluster that responds, which may be another cluster
     */
    public Optional<BackupHistory> current(String clusterId, Optional<HistoryPoint> live) {
        if (live.isEmpty() || !live.get().clusterId().equals(clusterId)) {
            return only(candidates(clusterId));
        }
        HistoryPoint point = live.get();
        if (branches(clusterId).stream().anyMatch(branch -> branch.epoch() == point.epoch())) {
            return only(branchesAt(point))
                    .flatMap(branch -> branch.isOverwrittenAt(point) ? branch.upTo(point) : Optional.of(branch))
                    .map(this::presumedHistory);
        }
        // The cluster was restored, and has had no backup since.

        if (successions.stream().noneMatch(succession -> succession.mentionsEpochOf(point))) {
            // That restore was not recorded, for example because it was onto new machines.
            return only(candidates(clusterId))
                    .filter(history -> history.branches().get(0).epoch() < point.epoch());
        }
        List<BackupBranch> replaced = historyAt(point).branches();
        return only(candidates(clusterId).stream()
                .filter(history -> replaced.contains(history.branches().get(0)))
                .toList());
    }

    /**
     * Returns the backups that are known to protect the cluster, for checks that cannot ask for a choice. At a fork,
     * there are none unless the cluster responds.
     */
    public BackupHistory protecting(String clusterId, Optional<HistoryPoint> live) {
        return current(clusterId, live)
                .or(() -> live.filter(point -> point.clusterId().equals(clusterId))
                        .map(this::historyAt))
                .orElse(BackupHistory.EMPTY);
    }

    /** Returns whether the history has forked, and the cluster does not respond. */
    public boolean isUndetermined(String clusterId, Optional<HistoryPoint> live) {
        return live.filter(point -> point.clusterId().equals(clusterId)).isEmpty()
                && candidates(clusterId).size() > 1;
    }

    /** Returns the end of the only history that contains the point, which is the last known state of a lost cluster. */
    public Optional<HistoryPoint> lastKnownAfter(HistoryPoint point) {
        return only(branchesAt(point))
                .flatMap(branch -> only(histories().stream()
                        .filter(history -> history.branches().contains(branch))
                        .toList()))
                .flatMap(BackupHistory::tip)
                .map(CatalogEntry::end);
    }

    /** Returns this tree with the record that the successor has replaced the branch and the branch's predecessors. */
    public BranchTree retire(BackupBranch branch, BackupBranch successor) {
        List<Succession> consistent = successions.stream()
                .filter(succession -> !succession.retires(successor))
                .toList();
        BranchTree tree = new BranchTree(branches, consistent, rollbacks);
        return tree.with(
                tree.historyAt(branch.tip().end()).branches(),
                Successor.at(successor.tip().end()));
    }

    /**
     * Returns this tree with the record of a completed in-place restore.
     *
     * @param replaced a point in the history that the nodes had before the restore
     * @param ended the time at which the restore completed; a branch with a later backup is still running
     */
    public BranchTree afterRestore(HistoryPoint replaced, Successor successor, Instant ended) {
        if (branchesAt(replaced).size() > 1) {
            return this;
        }
        return with(
                historyAt(replaced).branches().stream()
                        .filter(branch -> !successor.includes(branch.tip().end())
                                && branch.lastCreatedMillis() <= ended.toEpochMilli())
                        .toList(),
                successor);
    }

    private BranchTree with(List<BackupBranch> replaced, Successor successor) {
        Stream<Succession> added = replaced.stream().map(branch -> Succession.of(branch, successor));
        return new BranchTree(
                branches, Stream.concat(successions.stream(), added).distinct().toList(), rollbacks);
    }

    private boolean hasReplaced(HistoryPoint point, BackupBranch branch) {
        return successions.stream()
                .anyMatch(succession -> succession.successor().includes(point) && succession.retires(branch));
    }

    private BackupHistory presumedHistory(BackupBranch branch) {
        return history(
                Optional.of(branch),
                other -> hasReplaced(branch.tip().end(), other) || isPresumedReplaced(other, branch));
    }

    /**
     * Versions before 1.3.0 recorded no successions. One of their branches is presumed to be replaced if no other
     * branch got backups during its lifetime. This is enough to select a backup, but not to delete one.
     */
    private boolean isPresumedReplaced(BackupBranch branch, BackupBranch later) {
        List<BackupBranch> own = branches(later.tip().clusterId());
        return branch.tip().lineage() == null
                && own.contains(branch)
                && branch.endsBefore(later)
                && own.stream()
                        .allMatch(
                                other -> other.equals(branch) || other.endsBefore(branch) || branch.endsBefore(other));
    }

    /** Orders the replaced branches by their last backup, because a slow clock can give a restore a lower epoch. */
    private BackupHistory history(Optional<BackupBranch> current, Predicate<BackupBranch> replaced) {
        Stream<BackupBranch> earlier = branches.stream()
                .filter(replaced)
                .sorted(Comparator.comparingLong(BackupBranch::lastCreatedMillis)
                        .reversed());
        return new BackupHistory(
                Stream.concat(current.stream(), earlier).distinct().toList());
    }

    private static List<BackupHistory> unreplaced(
            List<BackupBranch> branches, Function<BackupBranch, BackupHistory> historyOf) {
        List<List<BackupBranch>> all =
                branches.stream().map(historyOf).map(BackupHistory::branches).toList();
        return all.stream()
                .filter(history ->
                        all.stream().noneMatch(other -> other.size() > history.size() && other.containsAll(history)))
                .map(BackupHistory::new)
                .toList();
    }

    private static <T> Optional<T> only(List<T> items) {
        return items.size() == 1 ? Optional.of(items.get(0)) : Optional.empty();
    }
}
