package io.raftkv.ctl.feature.backup;

import io.raftkv.api.cluster.BackupPositionsResponse;
import io.raftkv.ctl.base.client.BackupPositionClient;
import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.TextStyle;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.repository.RecoveryRange;
import io.raftkv.ctl.service.repository.RecoveryWindow;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The part of {@code backup status} that shows which moments can be restored, and what would be lost now.
 *
 * @param lagMillis the age of the oldest change that cannot be restored, or {@code null} if there is no usable backup
 * @param lagUnconfirmed why the cluster did not report the lag, which is then the age of the last restorable moment;
 *     otherwise {@code null}
 */
record RecoveryStatus(List<RecoveryWindow> windows, Long lagMillis, String lagUnconfirmed) {
    /** The status of a repository must not take long when its cluster is down. */
    private static final Duration CLUSTER_TIMEOUT = Duration.ofSeconds(3);

    /**
     * Measures the lag of the live cluster if it responds, and otherwise that of the cluster with the newest backup.
     */
    static RecoveryStatus of(Invocation invocation, List<RecoveryWindow> windows, Instant now) {
        Optional<RecoveryRange> last = windows.stream()
                .flatMap(window -> window.last().stream())
                .max(Comparator.comparingLong(RecoveryRange::toMillis));
        if (last.isEmpty()) {
            return new RecoveryStatus(windows, null, null);
        }
        try {
            BackupPositionClient client = new BackupPositionClient(
                    invocation.client().withTimeout(invocation.explicitTimeout().orElse(CLUSTER_TIMEOUT)));
            return ofLiveCluster(client, windows, last.get(), now);
        } catch (CtlException e) {
            return estimated(windows, last.get(), now, e.getMessage());
        }
    }

    private static RecoveryStatus ofLiveCluster(
            BackupPositionClient client, List<RecoveryWindow> windows, RecoveryRange newest, Instant now) {
        Optional<BackupPositionsResponse> cluster = client.read();
        if (cluster.isEmpty()) {
            return estimated(windows, newest, now, "the agent is too old to report it");
        }
        Optional<RecoveryRange> last = windows.stream()
                .filter(window ->
                        window.clusterId().equals(cluster.get().clusterId().toString()))
                .findFirst()
                .flatMap(RecoveryWindow::last);
        if (last.isEmpty()) {
            return new RecoveryStatus(windows, null, null);
        }
        if (last.get().epoch() != cluster.get().epoch()) {
            return estimated(windows, last.get(), now, "the cluster has started a new epoch");
        }
        return client.read(last.get().toIndex())
                .map(BackupPositionsResponse::lagMs)
                .map(lag -> new RecoveryStatus(windows, lag, null))
                .orElseGet(() -> estimated(windows, last.get(), now, "the node no longer has the log of that time"));
    }

    private static RecoveryStatus estimated(
            List<RecoveryWindow> windows, RecoveryRange last, Instant now, String reason) {
        return new RecoveryStatus(windows, Math.abs(now.toEpochMilli() - last.toMillis()), reason);
    }

    boolean hasLagWithin(Duration limit) {
        return lagMillis != null && lagMillis <= limit.toMillis();
    }

    /** @param hasIncrementals if false, the ranges are single moments and are summarized */
    void addLinesTo(CommandReport report, boolean hasIncrementals, boolean lagAcceptable) {
        for (RecoveryWindow window : windows) {
            String cluster = windows.size() > 1 ? "  cluster " + window.clusterId() : "";
            if (hasIncrementals) {
                addRanges(report, window, cluster);
            } else if (window.last().isPresent()) {
                report.line("restorable      ", "only the moment of each full backup" + cluster);
            }
        }
        report.line(
                "would lose now  ",
                lagAcceptable ? Cell.of(describeLoss()) : Cell.of(describeLoss() + "  TOO FAR BEHIND", TextStyle.BAD));
    }

    private static void addRanges(CommandReport report, RecoveryWindow window, String cluster) {
        long previousEnd = 0;
        for (RecoveryRange range : window.ranges()) {
            if (range.gapBefore() != null) {
                report.line(
                        "gap             ",
                        Cell.of(
                                duration(Math.max(0, range.fromMillis() - previousEnd)) + ": " + range.gapBefore(),
                                TextStyle.WARNING));
            }
            report.line(
                    "restorable      ",
                    Instant.ofEpochMilli(range.fromMillis()) + " to " + Instant.ofEpochMilli(range.toMillis())
                            + cluster);
            previousEnd = range.toMillis();
        }
    }

    private String describeLoss() {
        if (lagMillis == null) {
            return "everything: this cluster has no verified backup here";
        }
        if (lagUnconfirmed != null) {
            return "any changes of the last " + duration(lagMillis) + " (not confirmed: " + lagUnconfirmed + ")";
        }
        return lagMillis == 0 ? "nothing: every change is backed up" : "the changes of the last " + duration(lagMillis);
    }

    private static String duration(long millis) {
        return HumanDuration.format(Duration.ofMillis(millis));
    }
}
