package io.raftkv.ctl.service.history;

import io.raftkv.api.history.HistoryEvent;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A period during which a node was down or unreachable, reconstructed from the node's own events and the leaders'
 * events.
 */
public final class Outage {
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
    public static List<Outage> of(List<NodeEvent> events, List<LeadershipChange> changes, Set<String> members) {
        OutageTracker outageTracker = new OutageTracker(members);
        NavigableMap<Instant, List<NodeEvent>> timeline =
                events.stream().collect(Collectors.groupingBy(NodeEvent::time, TreeMap::new, Collectors.toList()));
        events.stream()
                .filter(event -> !event.is(HistoryEvent.MEMBER_SILENT) || !isFromIsolatedLeader(event, timeline))
                .forEach(outageTracker::accept);
        outageTracker.advanceTo(Instant.MAX);
        NavigableMap<Instant, LeadershipChange> byTime = new TreeMap<>();
        changes.forEach(change -> byTime.put(change.time(), change));
        outageTracker.outages.forEach(outage -> outage.backdateToElection(byTime));
        return outageTracker.outages;
    }

    /** Returns whether the observer's successor had contact with the member, and not with the observer. */
    private static boolean isFromIsolatedLeader(NodeEvent silence, NavigableMap<Instant, List<NodeEvent>> timeline) {
        List<NodeEvent> later =
                timeline.subMap(silence.time(), silence.time().plus(NEW_LEADER_DETECTION_WINDOW)).values().stream()
                        .flatMap(List::stream)
                        .filter(event -> !event.node().equals(silence.node()))
                        .toList();
        List<String> missed = later.stream()
                .filter(event -> event.is(HistoryEvent.MEMBER_SILENT))
                .map(NodeEvent::member)
                .toList();
        return later.stream().anyMatch(event -> event.is(HistoryEvent.LEADER_WON))
                && missed.contains(silence.node())
                && !missed.contains(silence.member());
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

    public String node() {
        return node;
    }

    public Instant since() {
        return since;
    }

    /** Returns the end of the outage, or {@code null} if it is ongoing. */
    public Instant until() {
        return until;
    }

    /** Returns whether the outage has ended and involved no known failure. */
    public boolean isGraceful() {
        return until != null && failedStart == null && (end == null ? start != null : end.is(HistoryEvent.STOPPED));
    }

    /** Returns whether a working node crashed or became unreachable, and was not stopped on request. */
    public boolean isNewFailure() {
        return !followsSilence && (end != null ? !end.is(HistoryEvent.STOPPED) : silence != null && start == null);
    }

    /** Returns whether this outage began during a period, or so shortly before it that it can be the cause. */
    public boolean beganAround(Instant periodStart, Instant periodEnd) {
        return isWithin(since, periodStart, MAX_DETECTION_DELAY) && isWithin(periodEnd, since, SHUTDOWN_TIME);
    }

    /** Returns the operation that held the lease when the node was stopped. Agents before version 1.3 do not record it. */
    public Optional<String> operation() {
        return Optional.ofNullable(end).flatMap(event -> event.detail("operation"));
    }

    /** Returns the node's departure from the cluster, if it left before it started again. */
    public Optional<NodeEvent> departure() {
        return Optional.ofNullable(departure);
    }

    public boolean hasStarted() {
        return start != null;
    }

    /** Returns whether the only evidence is that a leader got no response. */
    public boolean isSilenceOnly() {
        return silence != null && end == null && failedStart == null;
    }

    /** Returns the event that describes the outage best, or empty if only a start was recorded. */
    public Optional<NodeEvent> cause() {
        return Stream.of(end, silence, failedStart).filter(Objects::nonNull).findFirst();
    }

    /** Returns the last start that failed during the outage. */
    public Optional<NodeEvent> failedStart() {
        return Optional.ofNullable(failedStart);
    }

    /** Returns whether the outage's start is the time of its {@link #cause}, and not that of a leader's observation. */
    public boolean isDatedByCause() {
        return silence == null || since.equals(cause().orElseThrow().time());
    }

    public boolean wasNeverReached() {
        return neverReached;
    }

    public boolean endedByExit() {
        return endedByExit;
    }

    public boolean wasRunning() {
        return end != null || silence != null;
    }

    /**
     * Describes what changed at startup, as a phrase to follow "started". Includes the version even if the previous
     * version is unknown.
     */
    public String describeStart() {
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
