package io.raftkv.ctl.feature.backup.manage;

import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.TextStyle;
import io.raftkv.ctl.service.repository.BranchTree;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.catalog.BackupHistory;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Selects the history that {@code backup status} describes for each cluster, and lists the other branches.
 *
 * @param live the state of the cluster that responds, if any
 */
record BranchStatus(Repository repository, BranchTree tree, List<String> clusters, Optional<HistoryPoint> live) {

    static BranchStatus of(Repository repository, Optional<String> pinned, Optional<HistoryPoint> live)
            throws IOException {
        BranchTree tree = BranchTree.read(repository);
        List<String> clusters = tree.branches().stream()
                .map(branch -> branch.tip().clusterId())
                .distinct()
                .filter(cluster -> pinned.isEmpty() || pinned.get().equals(cluster))
                .toList();
        return new BranchStatus(repository, tree, clusters, live);
    }

    /** Returns the cluster's current history or, if that is unknown, the history that was backed up last. */
    BackupHistory history(String cluster) {
        return tree.isUndetermined(cluster, live)
                ? Collections.max(
                        tree.candidates(cluster),
                        Comparator.comparingLong(
                                history -> history.tip().orElseThrow().createdMillis()))
                : tree.protecting(cluster, live);
    }

    List<CatalogEntry> newestOfEachCluster(List<CatalogEntry> entries) {
        return clusters.stream()
                .flatMap(cluster -> history(cluster).newest(entries).stream())
                .toList();
    }

    /** Returns the newest backup of each open branch besides the described one. */
    List<CatalogEntry> others() {
        return tree.histories().stream()
                .flatMap(history -> history.tip().stream())
                .filter(tip -> clusters.contains(tip.clusterId())
                        && live.filter(tip::isOverwrittenAt).isEmpty()
                        && !history(tip.clusterId()).tip().equals(Optional.of(tip)))
                .toList();
    }

    boolean isUnknown() {
        return clusters.stream().anyMatch(cluster -> tree.isUndetermined(cluster, live));
    }

    void addLinesTo(CommandReport report) {
        if (isUnknown()) {
            report.line(
                    "current branch  ",
                    Cell.of(
                            "UNKNOWN, because the history has forked and the cluster does not respond; the branch with the last backup is shown",
                            TextStyle.BAD));
        }
        others().forEach(tip -> report.line(
                "other branch    ",
                Cell.of(tip.describe(), TextStyle.WARNING),
                "; see " + BackupBranchCommand.listCommand(repository)));
    }
}
