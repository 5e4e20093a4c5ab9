package io.raftkv.ctl.service.history;

import io.raftkv.api.history.HistoryEvent;
import io.raftkv.api.history.HistoryMetric;
import io.raftkv.api.history.HistoryResolution;
import io.raftkv.api.history.HistorySample;
import io.raftkv.ctl.base.cluster.ClusterFinding;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Determines from the node histories when each finding began. Times are converted to this machine's clock. */
public final class FindingStartTimeEstimator {
    /** A new leader detects an unreachable member within this time. */
    private static final Duration DETECTION_TIME = Duration.ofSeconds(30);
    /** A running node writes samples more often than this. */
    private static final Duration MAX_SAMPLE_INTERVAL = Duration.ofMinutes(2);

    private final ClusterStatus status;
    private final List<NodeHistory> minutes;
    private final List<NodeHistory> hours;
    private final Instant now;
    /** The events of all nodes, oldest first. */
    private final List<ClockAdjustedEvent> events;

    private record ClockAdjustedEvent(String node, Instant time, HistoryEvent event) {
        boolean is(String... codes) {
            return List.of(codes).contains(event.code());
        }

        boolean isAbout(String member) {
            return member.equals(event.details().get("member"));
        }
    }

    /**
     * Creates an instance. Either list may omit any node. Hourly samples are used where the per-minute samples do not
     * reach back far enough.
     */
    public FindingStartTimeEstimator(
            ClusterStatus status, List<NodeHistory> minutes, List<NodeHistory> hours, Instant now) {
        this.status = status;
        this.minutes = minutes;
        this.hours = hours;
        this.now = now;
        this.events = Stream.concat(hours.stream(), minutes.stream())
                .flatMap(node -> node.events().stream()
                        .map(event ->
                                new ClockAdjustedEvent(node.id(), event.time().minus(clockAhead(node.id())), event)))
                .distinct()
                .sorted(Comparator.comparing(ClockAdjustedEvent::time))
                .toList();
    }

    /**
     * Returns one clock offset per node. Each response measures the offset again, and using a single value lets
     * duplicate events compare equal.
     */
    private Duration clockAhead(String id) {
        return histories(id).findFirst().map(NodeHistory::clockAhead).orElse(Duration.ZERO);
    }

    /**
     * Returns the history resolutions needed to date a finding of {@code raftkvctl status}. Events are included at
     * either resolution.
     */
    public static Set<HistoryResolution> requiredResolutions(ClusterFinding finding) {
        return switch (finding.code()) {
            case "NO_LEADER", "LAG" -> Set.of(HistoryResolution.MINUTE, HistoryResolution.HOUR);
            case "NODE_DOWN", "NODE_DEGRADED", "NO_VOTE", "DISK", "DISK_RESERVE" -> Set.of(HistoryResolution.HOUR);
            default -> Set.of();
        };
    }

    /** Formats the finding's start time in this machine's time zone. */
    public static Optional<String> format(ClusterFinding finding) {
        return Optional.ofNullable(finding.sinceMillis())
                .map(millis -> format(Instant.ofEpochMilli(millis), Instant.now(), ZoneId.systemDefault()));
    }

    /** Formats a time as {@code 09:12 today}, {@code 23:40 yesterday} or {@code 2026-12-17 03:00}. */
    public static String format(Instant time, Instant now, ZoneId zone) {
        LocalDate day = LocalDate.ofInstant(time, zone);
        LocalDate today = LocalDate.ofInstant(now, zone);
        String clock = DateTimeFormatter.ofPattern("HH:mm").format(time.atZone(zone));
        if (day.equals(today)) {
            return clock + " today";
        }
        return day.equals(today.minusDays(1)) ? clock + " yesterday" : day + " " + clock;
    }

    public Optional<Instant> of(ClusterFinding finding) {
        String id = finding.node();
        Optional<Instant> onset = switch (finding.code()) {
            case "NODE_DOWN" -> downSince(id, now.minus(MAX_SAMPLE_INTERVAL));
            case "SERVICE_DOWN", "PORT_TAKEN" -> downSince(id, Instant.MAX);
            case "NO_LEADER" -> leaderlessSince();
            case "NO_VOTE" -> firstSinceStart(id, HistoryEvent.FENCED).or(() -> unreachableSince(id));
            case "NODE_DEGRADED" ->
                firstSinceStart(id, HistoryEvent.FENCED, HistoryEvent.FILES_GONE, HistoryEvent.DATA_DIFFERS);
            case "DATA_DIFFERS" -> firstSinceStart(id, HistoryEvent.DATA_DIFFERS);
            case "SNAPSHOT_DAMAGED" -> firstSinceStart(id, HistoryEvent.SNAPSHOT_DAMAGED);
            case "SNAPSHOTS_FAIL" -> last(id, HistoryEvent.SNAPSHOT_FAILED).map(ClockAdjustedEvent::time);
            case "SLOW_DISK" ->
                last(id, HistoryEvent.FSYNC_SLOW, HistoryEvent.FSYNC_NORMAL, HistoryEvent.STARTED)
                        .filter(event -> event.is(HistoryEvent.FSYNC_SLOW))
                        .map(ClockAdjustedEvent::time);
            case "DISK_RESERVE" -> lowDiskSince(id);
            case "DISK" -> lastHealthy(id, FindingStartTimeEstimator::hasDiskSpace);
            case "LAG" -> laggingSince(id);
            default -> Optional.empty();
        };
        return onset.map(time -> time.isAfter(now) ? now : time);
    }

    /**
     * Returns when the node went down. Its own history is the best source for a recorded exit, and the leader's for a
     * kill or a partition.
     *
     * @param mayRunAfter a sample after this time means that the node may still be running and merely unreachable
     */
    private Optional<Instant> downSince(String id, Instant mayRunAfter) {
        Optional<ClockAdjustedEvent> lifecycleEvent =
                last(id, HistoryEvent.STARTED, HistoryEvent.STOPPED, HistoryEvent.FAILED, HistoryEvent.VANISHED);
        if (lifecycleEvent.isPresent() && !lifecycleEvent.get().is(HistoryEvent.STARTED)) {
            return lifecycleEvent.map(ClockAdjustedEvent::time);
        }
        Optional<Instant> lastSampleTime = lastHealthy(id, sample -> true).filter(mayRunAfter::isAfter);
        return unreachableSince(id)
                .filter(time -> lifecycleEvent.isEmpty()
                        || time.isAfter(lifecycleEvent.get().time()))
                .filter(time -> lastSampleTime.isEmpty()
                        || time.isBefore(lastSampleTime.get().plus(MAX_SAMPLE_INTERVAL)))
                .or(() -> lastSampleTime);
    }

    /**
     * Returns when the member became unreachable. Each new leader reports an unreachable member again, which continues
     * the same outage. A new leader that does not report it has reached the member, even if no recovery event was
     * recorded.
     */
    private Optional<Instant> unreachableSince(String id) {
        List<ClockAdjustedEvent> silences = events.stream()
                .filter(event -> event.is(HistoryEvent.MEMBER_SILENT) && event.isAbout(id))
                .toList();
        Predicate<ClockAdjustedEvent> reachedByNewLeader =
                won -> won.time().plus(DETECTION_TIME).isBefore(now)
                        && silences.stream()
                                .filter(silence -> silence.node().equals(won.node()))
                                .allMatch(silence -> Duration.between(won.time(), silence.time())
                                                .abs()
                                                .compareTo(DETECTION_TIME)
                                        > 0);
        Instant lastContact = last(clockAdjustedEvent ->
                        (clockAdjustedEvent.is(HistoryEvent.MEMBER_BACK) && clockAdjustedEvent.isAbout(id))
                                || (clockAdjustedEvent.is(HistoryEvent.LEADER_WON)
                                        && reachedByNewLeader.test(clockAdjustedEvent)))
                .map(ClockAdjustedEvent::time)
                .orElse(Instant.MIN);
        return silences.stream()
                .map(ClockAdjustedEvent::time)
                .filter(time -> !time.isBefore(lastContact))
                .findFirst();
    }

    /**
     * Returns when the cluster lost its leader. A crashed leader records no event, but the other nodes' samples show
     * that they have no leader.
     */
    private Optional<Instant> leaderlessSince() {
        Optional<Instant> known = status.nodes().stream()
                .flatMap(node -> lastHealthy(node.id(), sample -> sample.get(HistoryMetric.ROLE) != 0).stream())
                .max(Comparator.naturalOrder());
        Optional<Instant> lost = last(clockAdjustedEvent ->
                        clockAdjustedEvent.is(HistoryEvent.LEADER_WON, HistoryEvent.LEADER_LOST))
                .filter(clockAdjustedEvent -> clockAdjustedEvent.is(HistoryEvent.LEADER_LOST))
                .map(ClockAdjustedEvent::time);
        return Stream.concat(known.stream(), lost.stream()).max(Comparator.naturalOrder());
    }

    /**
     * Returns the time of the first low-disk event since space was last sufficient, so that a restart does not reset
     * the start time.
     */
    private Optional<Instant> lowDiskSince(String id) {
        long reserve = status.node(id).map(NodeStatus::diskReserveBytes).orElse(0L);
        Optional<Instant> lastHadSpace = Stream.concat(
                        lastHealthy(id, sample -> sample.get(HistoryMetric.FREE_BYTES) >= reserve).stream(),
                        last(id, HistoryEvent.DISK_SPACE_RECOVERED).map(ClockAdjustedEvent::time).stream())
                .max(Comparator.naturalOrder());
        return first(id, lastHadSpace.orElse(Instant.MIN), HistoryEvent.DISK_SPACE_LOW)
                .or(() -> lastHadSpace);
    }

    private static boolean hasDiskSpace(HistorySample sample) {
        long size = sample.get(HistoryMetric.DISK_BYTES);
        return Math.round(100.0 * (size - sample.get(HistoryMetric.FREE_BYTES)) / size)
                < NodeStatus.DISK_WARNING_PERCENT;
    }

    /**
     * Returns when the member began to lag. The member records its unapplied entries, but only the leader records
     * entries that the member has not received.
     */
    private Optional<Instant> laggingSince(String id) {
        return Stream.of(id, status.leader())
                .flatMap(node ->
                        lastHealthy(node, sample -> sample.get(HistoryMetric.LAG) <= NodeStatus.LAG_WARNING).stream())
                .min(Comparator.naturalOrder())
                .filter(time -> time.isBefore(now));
    }

    /** Returns the end of the node's last healthy minute, or else of its last healthy hour. */
    private Optional<Instant> lastHealthy(String id, Predicate<HistorySample> healthy) {
        return lastHealthy(minutes, HistoryResolution.MINUTE, id, healthy)
                .or(() -> lastHealthy(hours, HistoryResolution.HOUR, id, healthy));
    }

    private Optional<Instant> lastHealthy(
            List<NodeHistory> histories,
            HistoryResolution historyResolution,
            String id,
            Predicate<HistorySample> healthy) {
        return histories.stream()
                .filter(node -> node.id().equals(id))
                .flatMap(node -> node.samples().stream())
                .filter(healthy)
                .reduce((earlier, later) -> later)
                .map(sample -> sample.time().plus(historyResolution.length()).minus(clockAhead(id)));
    }

    private Stream<NodeHistory> histories(String id) {
        return Stream.concat(minutes.stream(), hours.stream())
                .filter(node -> node.id().equals(id) && node.missing().isEmpty());
    }

    private Optional<Instant> firstSinceStart(String id, String... codes) {
        return first(
                id, last(id, HistoryEvent.STARTED).map(ClockAdjustedEvent::time).orElse(Instant.MIN), codes);
    }

    private Optional<Instant> first(String id, Instant from, String... codes) {
        return events.stream()
                .filter(clockAdjustedEvent -> clockAdjustedEvent.node().equals(id) && clockAdjustedEvent.is(codes))
                .map(ClockAdjustedEvent::time)
                .filter(time -> !time.isBefore(from))
                .findFirst();
    }

    private Optional<ClockAdjustedEvent> last(String id, String... codes) {
        return last(clockAdjustedEvent -> clockAdjustedEvent.node().equals(id) && clockAdjustedEvent.is(codes));
    }

    private Optional<ClockAdjustedEvent> last(Predicate<ClockAdjustedEvent> filter) {
        return events.stream().filter(filter).reduce((earlier, later) -> later);
    }
}
