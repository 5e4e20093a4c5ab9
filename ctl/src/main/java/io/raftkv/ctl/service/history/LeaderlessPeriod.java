package io.raftkv.ctl.service.history;

import io.raftkv.api.history.HistoryEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * A period during which one node had no leader. Times are converted to this machine's clock.
 *
 * @param until {@code null} if no end was recorded
 * @param silent the members that did not respond to the node
 * @param quorumLost whether members had failed, and only a quorum recovery or restore ended the period
 */
public record LeaderlessPeriod(String node, Instant since, Instant until, List<String> silent, boolean quorumLost) {
    /** A node that reports no leader this soon after a restart has not had a leader in between. */
    private static final Duration STARTUP_TIME = Duration.ofSeconds(30);
    /** A node records a requested stop within this time of giving up leadership. */
    private static final Duration SHUTDOWN_TIME = Duration.ofSeconds(5);

    /** A failover takes less time, even on a busy host. */
    public static final Duration OUTAGE_MIN = Duration.ofSeconds(15);

    /** The members record the same election within this time. */
    private static final Duration RECORDING_DELAY = Duration.ofSeconds(5);

    /** Returns the long periods in which the whole cluster had no leader, once for each ordinary election that ended one. */
    public static List<LeaderlessPeriod> ofCluster(List<NodeHistory> histories) {
        NavigableSet<Instant> elections = NodeEvent.of(histories).stream()
                .filter(event -> event.is(HistoryEvent.LEADER_WON))
                .map(NodeEvent::time)
                .collect(Collectors.toCollection(TreeSet::new));
        NavigableSet<Instant> rebuilds = ClusterRebuild.of(histories).stream()
                .map(ClusterRebuild::time)
                .collect(Collectors.toCollection(TreeSet::new));
        Map<Instant, LeaderlessPeriod> byElection = new TreeMap<>();
        for (LeaderlessPeriod period : of(histories)) {
            Instant election = elections.ceiling(period.since);
            if (election != null
                    && period.until != null
                    && !period.quorumLost
                    && election.isAfter(period.since.plus(OUTAGE_MIN))
                    && Duration.between(election, period.until).abs().compareTo(RECORDING_DELAY) < 0
                    && rebuilds.subSet(period.since, election.plus(RECORDING_DELAY))
                            .isEmpty()) {
                byElection.putIfAbsent(election, period);
            }
        }
        return List.copyOf(byElection.values());
    }

    /** Returns the periods of all nodes, oldest first. A quorum loss that several nodes recorded is listed once. */
    public static List<LeaderlessPeriod> of(List<NodeHistory> histories) {
        List<LeaderlessPeriod> periods = new ArrayList<>();
        Instant recovered = Instant.MIN;
        List<Departure> departures = Departure.of(histories);
        for (LeaderlessPeriod period : histories.stream()
                .flatMap(history -> of(history, histories, departures).stream())
                .filter(period -> !wasRemoved(period.node, period.since.plus(SHUTDOWN_TIME), histories, departures))
                .map(period -> period.endedBy(departures))
                .sorted(Comparator.comparing(LeaderlessPeriod::since))
                .toList()) {
            if (!period.since.isBefore(recovered)) {
                periods.add(period);
                recovered = period.quorumLost ? period.until : recovered;
            }
        }
        return periods;
    }

    private static List<LeaderlessPeriod> of(NodeHistory history, List<NodeHistory> all, List<Departure> departures) {
        List<LeaderlessPeriod> periods = new ArrayList<>();
        LeaderlessPeriod open = null;
        Instant restarted = Instant.MIN;
        for (HistoryEvent event : history.events()) {
            Instant time = history.localTime(event);
            if (event.code().equals(HistoryEvent.NO_LEADER)) {
                Instant since =
                        time.isBefore(restarted.plus(STARTUP_TIME)) ? periods.remove(periods.size() - 1).since : time;
                // A node that restarts without a leader knows only the members in its snapshot.
                List<String> silent = event.nodeIds("silent").stream()
                        .filter(id -> !wasRemoved(id, time, all, departures))
                        .toList();
                open = new LeaderlessPeriod(history.id(), since, null, silent, false);
                restarted = Instant.MIN;
            } else if (open != null
                    && List.of(HistoryEvent.LEADER_FOUND, HistoryEvent.STARTED, HistoryEvent.FENCED)
                            .contains(event.code())) {
                // The epoch in which a node was fenced is not that node's, and may be a stray copy's.
                boolean quorumLost = event.code().equals(HistoryEvent.STARTED)
                        && history.epochStart(event)
                                .filter(open.since::isBefore)
                                .isPresent()
                        && open.hasFailedMember(all);
                periods.add(new LeaderlessPeriod(open.node, open.since, time, open.silent, quorumLost));
                restarted = event.code().equals(HistoryEvent.STARTED) && !quorumLost ? time : Instant.MIN;
                open = null;
            }
        }
        if (open != null) {
            periods.add(open);
        }
        return periods;
    }

    /** Returns whether a node had been removed at a time, and is not known to have started since its removal. */
    private static boolean wasRemoved(String id, Instant time, List<NodeHistory> all, List<Departure> departures) {
        List<Instant> removals = departures.stream()
                .filter(departure -> departure.removed() && departure.node().equals(id))
                .map(Departure::time)
                .filter(time::isAfter)
                .toList();
        return !removals.isEmpty()
                && all.stream()
                        .filter(history -> history.id().equals(id))
                        .noneMatch(history -> mayHaveStarted(history, removals.get(removals.size() - 1), time));
    }

    private static boolean mayHaveStarted(NodeHistory history, Instant since, Instant until) {
        return history.events().isEmpty()
                || history.events().stream()
                        .filter(event -> event.code().equals(HistoryEvent.STARTED))
                        .map(history::localTime)
                        .anyMatch(start -> start.isAfter(since) && start.isBefore(until));
    }

    /** Ends this period when its node left the cluster, because a former member records no end. */
    private LeaderlessPeriod endedBy(List<Departure> departures) {
        return departures.stream()
                .filter(departure -> departure.node().equals(node))
                .map(Departure::time)
                .filter(time -> time.isAfter(since) && (until == null || time.isBefore(until)))
                .findFirst()
                .map(time -> new LeaderlessPeriod(node, since, time, silent, quorumLost))
                .orElse(this);
    }

    private boolean hasFailedMember(List<NodeHistory> all) {
        return silent.stream().anyMatch(id -> !wasStopped(id, since.plus(SHUTDOWN_TIME), all));
    }

    /** Returns whether a member was down because it was stopped on request, as it is during a planned restore. */
    private static boolean wasStopped(String id, Instant time, List<NodeHistory> all) {
        return all.stream()
                .filter(history -> history.id().equals(id))
                .flatMap(history -> history.events().stream()
                        .filter(event -> history.localTime(event).isBefore(time)))
                .map(HistoryEvent::code)
                .filter(
                        List.of(HistoryEvent.STARTED, HistoryEvent.STOPPED, HistoryEvent.FAILED, HistoryEvent.VANISHED)
                                ::contains)
                .reduce((earlier, later) -> later)
                .filter(HistoryEvent.STOPPED::equals)
                .isPresent();
    }

    public String describe() {
        String members = String.join(", ", silent);
        return quorumLost
                ? "the cluster lost quorum (" + members + " went down or became unreachable)"
                : node + " had no leader" + (silent.isEmpty() ? "" : " and no contact with " + members);
    }
}
