package io.raftkv.ctl.feature.report;

import io.raftkv.api.history.HistoryEvent;
import io.raftkv.ctl.service.history.ClusterRebuild;
import io.raftkv.ctl.service.history.Incidents;
import io.raftkv.ctl.service.history.LeaderlessPeriod;
import io.raftkv.ctl.service.history.NodeEvent;
import io.raftkv.ctl.service.history.NodeHistory;
import io.raftkv.ctl.service.history.Outage;
import io.raftkv.ctl.service.history.PlacementEventText;
import io.raftkv.ctl.service.history.RecordedCorruption;
import io.raftkv.ctl.service.history.RecordedProblem;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * A node event that is relevant to a maintenance report.
 *
 * @param words the description
 */
record ReportEvent(Instant time, String node, ReportEventKind kind, String words) {

    /** Returns the events of all nodes and of the whole cluster, in no particular order. */
    static List<ReportEvent> of(List<NodeHistory> histories) {
        List<ReportEvent> all = new ArrayList<>();
        List<Outage> outages = Incidents.of(histories, List.of()).outages();
        // A crash is recorded with the time of the node's last sample, and the leader's observation is more precise.
        Map<NodeEvent, Instant> onsets = new HashMap<>();
        outages.forEach(outage -> outage.cause().ifPresent(cause -> onsets.put(cause, outage.since())));
        histories.forEach(history -> all.addAll(of(history, onsets)));
        List<LeaderlessPeriod> losses = LeaderlessPeriod.of(histories).stream()
                .filter(LeaderlessPeriod::quorumLost)
                .toList();
        losses.forEach(
                loss -> all.add(new ReportEvent(loss.since(), loss.node(), ReportEventKind.FAULT, loss.describe())));
        ClusterRebuild.notCoveredBy(losses, histories)
                .forEach(rebuild ->
                        all.add(new ReportEvent(rebuild.time(), rebuild.node(), kindOf(rebuild), rebuild.describe())));
        LeaderlessPeriod.ofCluster(histories)
                .forEach(period -> all.add(new ReportEvent(
                        period.since(), period.node(), ReportEventKind.FAULT, "the cluster had no leader")));
        all.addAll(outages.stream()
                .filter(outage -> isUnexplainedSilence(outage, all))
                .map(outage -> new ReportEvent(
                        outage.since(), outage.node(), ReportEventKind.FAULT, outage.node() + " stopped responding"))
                .toList());
        return all;
    }

    private static ReportEventKind kindOf(ClusterRebuild rebuild) {
        if (!rebuild.isRestore()) {
            return ReportEventKind.FAULT;
        }
        return rebuild.eventsPreserved() ? ReportEventKind.RESTORE : ReportEventKind.COLD_RESTORE;
    }

    private static ReportEventKind kindOf(RecordedProblem problem) {
        if (problem.isAboutBackup()) {
            return ReportEventKind.BACKUP;
        }
        return problem.disablesNode() ? ReportEventKind.FAULT : ReportEventKind.DEGRADED;
    }

    /** Detects a freeze, a partition, and the crash of a member that has not started again, which only a leader records. */
    private static boolean isUnexplainedSilence(Outage outage, List<ReportEvent> events) {
        Instant until = outage.until() == null ? Instant.MAX : outage.until();
        return outage.isSilenceOnly()
                && outage.isNewFailure()
                && !outage.wasNeverReached()
                && (outage.departure().isPresent()
                        || until.isAfter(outage.since().plus(LeaderlessPeriod.OUTAGE_MIN)))
                && events.stream()
                        .noneMatch(event -> event.kind == ReportEventKind.FAULT
                                && event.node.equals(outage.node())
                                && event.time.isAfter(outage.since().minus(LeaderlessPeriod.OUTAGE_MIN))
                                && event.time.isBefore(until));
    }

    private static List<ReportEvent> of(NodeHistory nodeHistory, Map<NodeEvent, Instant> onsets) {
        List<ReportEvent> all = new ArrayList<>();
        String version = null;
        for (HistoryEvent event : nodeHistory.events()) {
            NodeEvent recorded =
                    new NodeEvent(nodeHistory.localTime(event), nodeHistory.id(), event.code(), event.details());
            Instant time = recorded.is(HistoryEvent.VANISHED)
                    ? onsets.getOrDefault(recorded, recorded.time())
                    : recorded.time();
            BiConsumer<ReportEventKind, String> add =
                    (kind, words) -> all.add(new ReportEvent(time, nodeHistory.id(), kind, nodeHistory.id() + words));
            RecordedProblem problem = new RecordedProblem(event.details());
            switch (event.code()) {
                case HistoryEvent.STARTED -> {
                    String before = version;
                    version = event.details().getOrDefault("version", before);
                    if (before == null || before.equals(version)) {
                        add.accept(ReportEventKind.START, " started");
                    } else {
                        add.accept(ReportEventKind.UPGRADE, " started with version " + version);
                    }
                }
                case HistoryEvent.LEADER_WON -> add.accept(ReportEventKind.LEADER, " became leader");
                case HistoryEvent.FAILED ->
                    add.accept(
                            ReportEventKind.FAULT,
                            RecordedCorruption.isShownBy(event) ? " " + RecordedCorruption.SUMMARY : " failed");
                case HistoryEvent.VANISHED -> add.accept(ReportEventKind.FAULT, " terminated unexpectedly");
                case HistoryEvent.NOT_STARTED -> add.accept(ReportEventKind.FAULT, " could not start");
                case HistoryEvent.FILES_GONE -> add.accept(ReportEventKind.FAULT, " lost data files while running");
                case HistoryEvent.DATA_DIFFERS -> add.accept(ReportEventKind.FAULT, " detected replica divergence");
                case HistoryEvent.FENCED -> {
                    if (!problem.isRemoval()) {
                        add.accept(ReportEventKind.FAULT, " was fenced" + problem.describeHigherEpoch());
                    }
                }
                case HistoryEvent.PROBLEM_BEGAN ->
                    all.add(new ReportEvent(
                            nodeHistory.localTime(event),
                            nodeHistory.id(),
                            kindOf(problem),
                            problem.describe(nodeHistory.id())));
                case HistoryEvent.VOTER_SWAPPED -> add.accept(ReportEventKind.SWAP, " " + PlacementEventText.of(event));
                case HistoryEvent.DISK_SPACE_LOW -> add.accept(ReportEventKind.ROOM, " ran out of disk space");
                case HistoryEvent.FSYNC_SLOW -> add.accept(ReportEventKind.SLOW_DISK, " had a slow disk");
                case HistoryEvent.SNAPSHOT_FAILED -> add.accept(ReportEventKind.SNAPSHOT, " could not take a snapshot");
                case HistoryEvent.SNAPSHOT_DAMAGED ->
                    add.accept(ReportEventKind.SNAPSHOT, " detected a corrupt snapshot");
                default -> {} // other events appear only in the timeline
            }
        }
        return all;
    }

    boolean isTrouble() {
        return switch (kind) {
            case FAULT, ROOM, SLOW_DISK, SNAPSHOT, BACKUP, SWAP, RESTORE, COLD_RESTORE -> true;
            case START, UPGRADE, LEADER, DEGRADED -> false;
        };
    }
}
