package io.raftkv.ctl.feature.report;

import io.raftkv.api.history.HistoryEvent;
import io.raftkv.ctl.service.history.ClusterRebuild;
import io.raftkv.ctl.service.history.Departure;
import io.raftkv.ctl.service.history.LeaderlessPeriod;
import io.raftkv.ctl.service.history.NodeHistory;
import io.raftkv.ctl.service.history.RecordedCorruption;
import io.raftkv.ctl.service.history.RecordedProblem;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/**
 * A node event that is relevant to a maintenance report.
 *
 * @param words the description
 */
record ReportEvent(Instant time, String node, ReportEventKind kind, String words) {

    /** The events that show whether a member is in service. */
    private static final Set<String> STATE_EVENTS = Set.of(
            HistoryEvent.STARTED,
            HistoryEvent.STOPPED,
            HistoryEvent.FAILED,
            HistoryEvent.VANISHED,
            HistoryEvent.FENCED,
            HistoryEvent.FILES_GONE,
            HistoryEvent.MEMBER_SILENT,
            HistoryEvent.MEMBER_BACK);

    private static final Set<String> HEALTHY_EVENTS =
            Set.of(HistoryEvent.STARTED, HistoryEvent.MEMBER_BACK, HistoryEvent.PROBLEM_ENDED);

    /** A failover takes less time, even on a busy host. */
    private static final Duration OUTAGE_MIN = Duration.ofSeconds(15);

    /** The members record the same election within this time. */
    private static final Duration RECORDING_DELAY = Duration.ofSeconds(5);

    /** Returns the events of all nodes and of the whole cluster, in no particular order. */
    static List<ReportEvent> of(List<NodeHistory> histories) {
        List<ReportEvent> all = new ArrayList<>();
        histories.forEach(history -> all.addAll(of(history)));
        List<LeaderlessPeriod> losses = LeaderlessPeriod.of(histories).stream()
                .filter(LeaderlessPeriod::quorumLost)
                .toList();
        losses.forEach(
                loss -> all.add(new ReportEvent(loss.since(), loss.node(), ReportEventKind.FAULT, loss.describe())));
        ClusterRebuild.notCoveredBy(losses, histories)
                .forEach(rebuild ->
                        all.add(new ReportEvent(rebuild.time(), rebuild.node(), kindOf(rebuild), rebuild.describe())));
        all.addAll(outages(histories, all));
        Departure.of(histories).stream()
                .filter(Departure::removed)
                .flatMap(removal -> lossBefore(removal, histories).stream())
                .distinct()
                .forEach(all::add);
        return all;
    }

    /** Finds the long periods without a leader that an ordinary election ended, once for each such election. */
    private static List<ReportEvent> outages(List<NodeHistory> histories, List<ReportEvent> events) {
        NavigableSet<Instant> elections = events.stream()
                .filter(event -> event.kind == ReportEventKind.LEADER)
                .map(ReportEvent::time)
                .collect(Collectors.toCollection(TreeSet::new));
        NavigableSet<Instant> rebuilds = ClusterRebuild.of(histories).stream()
                .map(ClusterRebuild::time)
                .collect(Collectors.toCollection(TreeSet::new));
        Map<Instant, ReportEvent> byElection = new TreeMap<>();
        for (LeaderlessPeriod period : LeaderlessPeriod.of(histories)) {
            Instant election = elections.ceiling(period.since());
            if (election != null
                    && period.until() != null
                    && !period.quorumLost()
                    && election.isAfter(period.since().plus(OUTAGE_MIN))
                    && election.isBefore(period.until().plus(RECORDING_DELAY))
                    && election.isAfter(period.until().minus(RECORDING_DELAY))
                    && rebuilds.subSet(period.since(), election.plus(RECORDING_DELAY))
                            .isEmpty()) {
                byElection.putIfAbsent(
                        election,
                        new ReportEvent(
                                period.since(), period.node(), ReportEventKind.FAULT, "the cluster had no leader"));
            }
        }
        return List.copyOf(byElection.values());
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

    /** Detects a member that died and was removed. A crash is recorded at the next start, which such a member never has. */
    private static Optional<ReportEvent> lossBefore(Departure removal, List<NodeHistory> histories) {
        NavigableMap<Instant, String> states = new TreeMap<>();
        for (NodeHistory history : histories) {
            history.events().stream()
                    .filter(event ->
                            STATE_EVENTS.contains(event.code()) || new RecordedProblem(event.details()).disablesNode())
                    .filter(event ->
                            event.details().getOrDefault("member", history.id()).equals(removal.node()))
                    .forEach(event -> states.put(history.localTime(event), event.code()));
        }
        Optional<Instant> silentSince = Optional.empty();
        for (Map.Entry<Instant, String> state :
                states.headMap(removal.time(), false).descendingMap().entrySet()) {
            if (!state.getValue().equals(HistoryEvent.MEMBER_SILENT)) {
                return silentSince
                        .filter(time -> HEALTHY_EVENTS.contains(state.getValue()))
                        .map(time -> new ReportEvent(
                                time, removal.node(), ReportEventKind.FAULT, removal.node() + " stopped responding"));
            }
            silentSince = Optional.of(state.getKey());
        }
        return Optional.empty();
    }

    private static List<ReportEvent> of(NodeHistory nodeHistory) {
        List<ReportEvent> all = new ArrayList<>();
        String version = null;
        for (HistoryEvent event : nodeHistory.events()) {
            BiConsumer<ReportEventKind, String> add = (kind, words) -> all.add(new ReportEvent(
                    event.time().minus(nodeHistory.clockAhead()), nodeHistory.id(), kind, nodeHistory.id() + words));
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
                        add.accept(ReportEventKind.FAULT, " was fenced");
                    }
                }
                case HistoryEvent.PROBLEM_BEGAN ->
                    all.add(new ReportEvent(
                            nodeHistory.localTime(event),
                            nodeHistory.id(),
                            kindOf(problem),
                            problem.describe(nodeHistory.id())));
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
            case FAULT, ROOM, SLOW_DISK, SNAPSHOT, BACKUP, RESTORE, COLD_RESTORE -> true;
            case START, UPGRADE, LEADER, DEGRADED -> false;
        };
    }
}
