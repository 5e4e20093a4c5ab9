package io.raftkv.ctl.feature.timeline;

import io.raftkv.api.history.HistoryEvent;
import io.raftkv.ctl.service.history.ClusterRebuild;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * A period during which a node was down or unreachable, reconstructed from the node's own events and the leaders'
 * events.
 */
final class Outage {
    /**
     * The longest delay between a node's last record and its detection as down. The record can be up to a minute old,
     * and a leader needs a few seconds to detect the failure.
     */
    private static final Duration MAX_DETECTION_DELAY = Duration.ofSeconds(90);

    /** The time within which a new leader detects unresponsive members. */
    private static final Duration NEW_LEADER_DETECTION_WINDOW = Duration.ofSeconds(30);

    /** A new leader may date a member's silence to slightly before it recorded its own election. */
    private static final Duration ELECTION_TOLERANCE = Duration.ofSeconds(2);

    /** An agent that was unresponsive for longer than this before a requested stop had a separate outage. */
    private static final Duration SHUTDOWN_TIME = Duration.ofSeconds(5);

    private final String node;
    private Instant since;
    private Instant until;

    // Each of these is null if there was no such event.
    private NodeEvent end;
    private NodeEvent silence;
    private NodeEvent failedStart;
    private NodeEvent start;
    private NodeEvent previousStart;
    private NodeEvent departure;
    /** Whether the leader had never reached the node, as is the case before a new member's first start. */
    private boolean neverReached;
    /** Whether the node was still unresponsive when its process exited. */
    private boolean endedByExit;
    /** Whether this outage began with such an exit. */
    private boolean followsSilence;

    private Outage(String node, Instant since) {
        this.node = node;
        this.since = since;
    }

    /** Reconstructs the outages from the events. A start without a known preceding exit is an outage of zero length. */
    static List<Outage> of(List<NodeEvent> events, List<LeadershipChange> changes, Set<String> members) {
        OutageTracker outageTracker = new OutageTracker(members);
        events.forEach(outageTracker::accept);
        outageTracker.advanceTo(Instant.MAX);
        NavigableMap<Instant, LeadershipChange> byTime = new TreeMap<>();
        changes.forEach(change -> byTime.put(change.time(), change));
        outageTracker.outages.forEach(outage -> outage.backdateToElection(byTime));
        return outageTracker.outages;
    }

    /**
     * Backdates a failed leader's outage to the election, because the failure is recorded only after a successor is
     * elected.
     */
    private void backdateToElection(NavigableMap<Instant, LeadershipChange> changes) {
        if (silence != null && since.equals(silence.time())) {
            Optional.ofNullable(changes.floorEntry(since))
                    .map(Map.Entry::getValue)
                    .filter(change ->
                            change.won() != null && isWithin(change.time(), since, NEW_LEADER_DETECTION_WINDOW))
                    .filter(change -> node.equals(change.before()) && !change.isOrderly())
                    .ifPresent(change -> since = change.time());
        }
    }

    /** Returns whether the leader was only waiting for a new member to start. */
    private boolean isStartupDelay(Instant now) {
        return neverReached && end == null && failedStart == null && isWithin(since, now, MAX_DETECTION_DELAY);
    }

    private static boolean isWithin(Instant earlier, Instant later, Duration limit) {
        return Duration.between(earlier, later).compareTo(limit) <= 0;
    }

    String node() {
        return node;
    }

    Instant since() {
        return since;
    }

    /** Returns the end of the outage, or {@code null} if it is ongoing. */
    Instant until() {
        return until;
    }

    /** Returns whether the outage has ended and involved no known failure. */
    boolean isGraceful() {
        return until != null && failedStart == null && (end == null ? start != null : end.is(HistoryEvent.STOPPED));
    }

    /** Returns whether a working node crashed or became unreachable, and was not stopped on request. */
    boolean isNewFailure() {
        return !followsSilence && (end != null ? !end.is(HistoryEvent.STOPPED) : silence != null && start == null);
    }

    /** Returns whether this outage began during a period, or so shortly before it that it can be the cause. */
    boolean beganAround(Instant periodStart, Instant periodEnd) {
        return isWithin(since, periodStart, MAX_DETECTION_DELAY) && isWithin(periodEnd, since, SHUTDOWN_TIME);
    }

    /** Returns the operation that held the lease when the node was stopped. Agents before version 1.3 do not record it. */
    Optional<String> operation() {
        return Optional.ofNullable(end).flatMap(event -> event.detail("operation"));
    }

    /** Returns when the node left the cluster, if it did so before it started again. */
    Optional<Instant> departure() {
        return Optional.ofNullable(departure).map(NodeEvent::time);
    }

    boolean hasStarted() {
        return start != null;
    }

    /** Returns whether the only evidence is that a leader got no response. */
    boolean isSilenceOnly() {
        return silence != null && end == null && failedStart == null;
    }

    boolean wasRunning() {
        return end != null || silence != null;
    }

    /**
     * Describes what changed at startup, as a phrase to follow "started". Includes the version even if the previous
     * version is unknown.
     */
    String describeStart() {
        if (start == null) {
            return "";
        }
        Optional<String> version = previousDetail("version");
        String now = start.detail("version")
                .filter(each -> !version.equals(Optional.of(each)))
                .map(each -> " with version " + each
                        + version.map(old -> " (was " + old + ")").orElse(""))
                .orElse("");
        if (previousStart != null && !start.toHistoryEvent().sharesClusterWith(previousStart.toHistoryEvent())) {
            return now + " with a different cluster ID"
                    + start.detail("epoch").map(epoch -> ", in epoch " + epoch).orElse("");
        }
        boolean restored =
                previousDetail("epoch").isPresent() && !previousDetail("epoch").equals(start.detail("epoch"));
        return now
                + start.detail("epoch")
                        .filter(epoch -> restored)
                        .map(epoch -> (ClusterRebuild.isEarlierEpoch(
                                                epoch, previousDetail("epoch").orElseThrow())
                                        ? " in the earlier epoch "
                                        : " in the new epoch ")
                                + epoch)
                        .orElse("");
    }

    private Optional<String> previousDetail(String detail) {
        return Optional.ofNullable(previousStart).flatMap(event -> event.detail(detail));
    }

    /**
     * Returns the timeline entry.
     *
     * @param down whether the node is a member that is currently down
     */
    TimelineEntry entry(boolean down) {
        NodeEvent cause = end != null ? end : silence != null ? silence : failedStart;
        if (cause == null) {
            return TimelineEntry.at(since, TimelineCategory.NODE, TimelineSeverity.NOTICE, node, node + " started")
                    .append(describeStart());
        }
        TimelineEntry causeEntry = cause.entry();
        TimelineEntry entry = cause.is(HistoryEvent.MEMBER_SILENT)
                ? TimelineEntry.at(
                        since,
                        TimelineCategory.NODE,
                        TimelineSeverity.FAILURE,
                        node,
                        node + (neverReached ? " did not respond to the leader" : " stopped responding to the leader"))
                : TimelineEntry.at(
                                since,
                                TimelineCategory.NODE,
                                failedStart == null ? causeEntry.weight() : TimelineSeverity.FAILURE,
                                node,
                                causeEntry.gist())
                        .withText(causeEntry.text());
        if (silence == null || since.equals(cause.time())) {
            entry = entry.append(cause.timeCaveat());
        }
        if (failedStart != null && !cause.is(HistoryEvent.NOT_STARTED)) {
            entry = entry.append("; " + failedStart.entry().text());
        }
        if (departure != null && departure.time().isBefore(since)) {
            return entry.append("; it had already been removed");
        }
        if (departure != null) {
            return entry.append(
                            departure.isRemoval()
                                    ? "; it was removed from the cluster"
                                    : "; the cluster was recovered without its data")
                    .withEnd(until);
        }
        if (until == null && !down) {
            // The node was removed, or only an older agent saw it recover.
            return entry.append("; no recovery was recorded");
        }
        if (endedByExit) {
            return entry.append(" while it was running").withEnd(until);
        }
        String recovery = until == null
                ? "; it has not recovered"
                : start == null ? "; it responded again" : "; it started again";
        return entry.append(recovery + describeStart()).withEnd(until);
    }

    /** Tracks open outages while processing events in order. */
    private static final class OutageTracker {
        private final List<Outage> outages = new ArrayList<>();
        private final Map<String, Outage> ongoing = new HashMap<>();
        private final Map<String, NodeEvent> lastStart = new HashMap<>();

        /** The removals of the nodes that have not started since. */
        private final Map<String, NodeEvent> removed = new HashMap<>();

        private final Set<String> members;
        private NodeEvent elected;

        OutageTracker(Set<String> members) {
            this.members = members;
        }

        void accept(NodeEvent event) {
            advanceTo(event.time());
            switch (event.code()) {
                case HistoryEvent.STOPPED, HistoryEvent.FAILED, HistoryEvent.VANISHED -> onExit(event);
                case HistoryEvent.NOT_STARTED -> open(event.node(), event).failedStart = event;
                case HistoryEvent.STARTED -> onStart(event);
                case HistoryEvent.MEMBER_SILENT -> onUnresponsive(event);
                case HistoryEvent.MEMBER_BACK -> onResponsive(event.member(), event.time());
                case HistoryEvent.LEADER_WON -> {
                    onResponsive(event.node(), event.time());
                    elected = event;
                }
                case NodeEvent.DEPARTED -> onDeparture(event);
                default -> {}
            }
        }

        /** Ends, at the election time, the outages of members that a new leader did not report as unresponsive. */
        void advanceTo(Instant now) {
            if (elected != null && !isWithin(elected.time(), now, NEW_LEADER_DETECTION_WINDOW)) {
                for (Outage outage : List.copyOf(ongoing.values())) {
                    if (members.contains(outage.node)
                            && outage.silence != null
                            && !isWithin(outage.silence.time(), elected.time(), ELECTION_TOLERANCE)) {
                        onResponsive(outage.node, elected.time());
                    }
                }
                elected = null;
            }
        }

        private Outage open(String node, NodeEvent event) {
            return ongoing.computeIfAbsent(node, unknown -> {
                Outage outage = new Outage(node, event.time());
                outages.add(outage);
                return outage;
            });
        }

        private void onExit(NodeEvent event) {
            Outage earlier = ongoing.get(event.node());
            Duration tolerance = event.is(HistoryEvent.STOPPED) ? SHUTDOWN_TIME : MAX_DETECTION_DELAY;
            if (earlier != null && earlier.end == null && !isWithin(earlier.since, event.time(), tolerance)) {
                // The node was partitioned or fenced first and exited later.
                earlier.endedByExit = true;
                ongoing.remove(event.node()).until = event.time();
                open(event.node(), event).followsSilence = true;
            }
            Outage outage = open(event.node(), event);
            outage.end = Objects.requireNonNullElse(outage.end, event);
            if (removed.containsKey(event.node())) {
                outage.departure = removed.get(event.node());
                ongoing.remove(event.node()).until = event.time();
            }
        }

        /** A node that was stopped for a restore or recovery is started again by it, so its outage continues. */
        private void onDeparture(NodeEvent event) {
            if (event.isRemoval()) {
                removed.put(event.node(), event);
            }
            Outage outage = ongoing.get(event.node());
            if (outage != null && (event.isRemoval() || outage.end == null || !outage.end.is(HistoryEvent.STOPPED))) {
                outage.departure = event;
                ongoing.remove(event.node()).until = event.time();
            }
        }

        private void onStart(NodeEvent event) {
            removed.remove(event.node());
            Outage outage = open(event.node(), event);
            outage.start = event;
            outage.previousStart = lastStart.put(event.node(), event);
            if (outage.previousStart == null && outage.isStartupDelay(event.time())) {
                outage.silence = null;
                outage.since = event.time();
            }
            ongoing.remove(event.node()).until = event.time();
        }

        private void onUnresponsive(NodeEvent event) {
            Outage outage = open(event.member(), event);
            boolean vanished = outage.end != null && outage.end.is(HistoryEvent.VANISHED);
            if (vanished && outage.silence == null && isWithin(outage.since, event.time(), MAX_DETECTION_DELAY)) {
                outage.since = event.time();
            }
            if (outage.silence == null) {
                outage.neverReached = event.detail("reached").equals(Optional.of("false"));
            }
            outage.silence = event;
        }

        /**
         * Ends an outage unless a start event is still expected. The leader may reach a node before the node has
         * recorded its start.
         */
        private void onResponsive(String node, Instant time) {
            Outage outage = ongoing.get(node);
            if (outage != null && outage.end == null && outage.failedStart == null) {
                ongoing.remove(node).until = time;
                NodeEvent start = lastStart.get(node);
                if (outage.isStartupDelay(time) && start != null && isWithin(start.time(), time, MAX_DETECTION_DELAY)) {
                    outages.remove(outage);
                }
            }
        }
    }
}
