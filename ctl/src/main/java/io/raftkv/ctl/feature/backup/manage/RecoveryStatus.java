package io.raftkv.ctl.feature.backup.manage;

import io.raftkv.api.cluster.BackupPositionStatus;
import io.raftkv.api.cluster.BackupPositionsResponse;
import io.raftkv.ctl.base.client.BackupPositionClient;
import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.TextStyle;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.repository.catalog.RecoveryRange;
import io.raftkv.ctl.service.repository.catalog.RecoveryWindow;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The part of {@code backup status} that shows which moments can be restored, and what would be lost now.
 *
 * @param lagMillis the age of the oldest change that cannot be restored, or {@code null} if there is no usable backup
 * @param lagUnconfirmed why the cluster did not report the lag, which is then the age of the last restorable moment;
 *     otherwise {@code null}
 * @param continuous the cluster's view of continuous backup to this repository, or {@code null} if it has none
 */
record RecoveryStatus(
        List<RecoveryWindow> windows, Long lagMillis, String lagUnconfirmed, BackupPositionStatus continuous) {
    /** The status of a repository must not take long when its cluster is down. */
    private static final Duration CLUSTER_TIMEOUT = Duration.ofSeconds(3);

    /**
     * Measures the lag of the live cluster if it responds, and otherwise that of the cluster with the newest backup.
     */
    static RecoveryStatus of(Invocation invocation, UUID repository, List<RecoveryWindow> windows, Instant now) {
        try {
            BackupPositionClient client = new BackupPositionClient(
                    invocation.client().withTimeout(invocation.explicitTimeout().orElse(CLUSTER_TIMEOUT)));
            BackupPositionsResponse cluster = client.read();
            return ofLiveCluster(client, cluster, windows, now).withPosition(cluster, repository);
        } catch (CtlException e) {
            return ofNewestBackup(windows, now, e.getMessage());
        }
    }

    private RecoveryStatus(List<RecoveryWindow> windows, Long lagMillis, String lagUnconfirmed) {
        this(windows, lagMillis, lagUnconfirmed, null);
    }

    private RecoveryStatus withPosition(BackupPositionsResponse cluster, UUID repository) {
        return cluster.positions().stream()
                .filter(status -> status.position().repository().equals(repository)
                        && status.position().intervalMs() > 0)
                .findFirst()
                .map(status -> new RecoveryStatus(windows, lagMillis, lagUnconfirmed, status))
                .orElse(this);
    }

    private static RecoveryStatus ofNewestBackup(List<RecoveryWindow> windows, Instant now, String reason) {
        return windows.stream()
                .flatMap(window -> window.last().stream())
                .max(Comparator.comparingLong(RecoveryRange::toMillis))
                .map(last -> estimated(windows, last, now, reason))
                .orElseGet(() -> new RecoveryStatus(windows, null, null));
    }

    private static RecoveryStatus ofLiveCluster(
            BackupPositionClient client, BackupPositionsResponse cluster, List<RecoveryWindow> windows, Instant now) {
        Optional<RecoveryRange> last = windows.stream()
                .filter(window -> window.clusterId().equals(cluster.clusterId().toString()))
                .findFirst()
                .flatMap(RecoveryWindow::last);
        if (last.isEmpty()) {
            return new RecoveryStatus(windows, null, null);
        }
        if (last.get().epoch() != cluster.epoch()) {
            return estimated(windows, last.get(), now, "the cluster has started a new epoch");
        }
        return Optional.ofNullable(client.read(last.get().toIndex()).lagMs())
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
    void addLinesTo(
            CommandReport report, boolean hasIncrementals, boolean lagAcceptable, Optional<Duration> uploadAge) {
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
        if (hasFailingUploads() || (continuous != null && continuous.behind())) {
            String cause = hasFailingUploads()
                    ? "FAILING: " + continuous.position().lastError()
                    : "STALLED"
                            + uploadAge
                                    .map(age -> ": the last upload was " + HumanDuration.format(age) + " ago")
                                    .orElse("");
            report.line("continuous      ", Cell.of(duration(continuous.lagMs()) + " behind  " + cause, TextStyle.BAD));
        }
    }

    private boolean hasFailingUploads() {
        return continuous != null && continuous.position().lastError() != null;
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
                    Instant.ofEpochMilli(range.fromMillis()) + " to " + Instant.ofEpochMilli(range.toMillis()) + cluster
                            + (range.clockFault() == null
                                    ? ""
                                    : "  by index only, because a clock was wrong: " + range.clockFault()));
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
