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
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Determines from the node histories when each finding began. Times are converted to this machine's clock. */
public final class FindingStartTimeEstimator {
    private final ClusterStatus status;
    private final List<NodeHistory> minutes;
    private final List<NodeHistory> hours;
    private final Instant now;
    private final Incidents incidents;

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
        // Each response measures the clock offset again, so one node's histories are merged to remove duplicate events.
        Map<String, NodeHistory> merged = new TreeMap<>();
        Stream.concat(minutes.stream(), hours.stream())
                .filter(history -> history.missing().isEmpty())
                .map(history -> history.withoutLeadershipOfOtherClusters(status.clusterId()))
                .forEach(
                        history -> merged.merge(history.id(), history, (one, other) -> one.plusEvents(other.events())));
        status.nodes().forEach(node -> merged.putIfAbsent(node.id(), NodeHistory.of(node.id(), List.of(), List.of())));
        this.incidents = Incidents.of(List.copyOf(merged.values()), List.of());
    }

    private Duration clockAhead(String id) {
        return histories(id).findFirst().map(NodeHistory::clockAhead).orElse(Duration.ZERO);
    }

    /**
     * Returns the history resolutions needed to date a finding of {@code raftkvctl status}. Events are included at
     * either resolution.
     */
    public static Set<HistoryResolution> requiredResolutions(ClusterFinding finding) {
        return switch (finding.kind()) {
            case NO_LEADER, LAG -> Set.of(HistoryResolution.MINUTE, HistoryResolution.HOUR);
            case NODE_DOWN, NODE_DEGRADED, NO_VOTE, DISK, DISK_RESERVE -> Set.of(HistoryResolution.HOUR);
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
        Optional<Instant> onset = switch (finding.kind()) {
            case NODE_DOWN -> downSince(id);
            // The service is known to be down, so its last sample is closer to the exit than a later leader's report.
            case SERVICE_DOWN, PORT_TAKEN ->
                incidents
                        .ongoing(id)
                        .filter(outage -> !outage.isSilenceOnly())
                        .map(Outage::since)
                        .or(() -> lastHealthy(id, sample -> true))
                        .or(() -> downSince(id));
            case NO_LEADER -> leaderlessSince();
            case NO_VOTE -> firstSinceStart(id, HistoryEvent.FENCED).or(() -> downSince(id));
            case NODE_DEGRADED ->
                firstSinceStart(id, HistoryEvent.FENCED, HistoryEvent.FILES_GONE, HistoryEvent.DATA_DIFFERS);
            case DATA_DIFFERS -> firstSinceStart(id, HistoryEvent.DATA_DIFFERS);
            case SNAPSHOT_DAMAGED -> firstSinceStart(id, HistoryEvent.SNAPSHOT_DAMAGED);
            case SNAPSHOTS_FAIL -> last(id, HistoryEvent.SNAPSHOT_FAILED).map(NodeEvent::time);
            case SLOW_DISK ->
                last(id, HistoryEvent.FSYNC_SLOW, HistoryEvent.FSYNC_NORMAL, HistoryEvent.STARTED)
                        .filter(event -> event.is(HistoryEvent.FSYNC_SLOW))
                        .map(NodeEvent::time);
            case DISK_RESERVE -> lowDiskSince(id);
            case DISK -> lastHealthy(id, FindingStartTimeEstimator::hasDiskSpace);
            case LAG -> laggingSince(id);
            default -> Optional.empty();
        };
        return onset.map(time -> time.isAfter(now) ? now : time);
    }

    private Optional<Instant> downSince(String id) {
        return incidents.ongoing(id).map(Outage::since);
    }

    /**
     * Returns when the cluster lost its leader. A crashed leader records no event, but the other nodes' samples show
     * that they have no leader.
     */
    private Optional<Instant> leaderlessSince() {
        Optional<Instant> known = status.nodes().stream()
                .flatMap(node -> lastHealthy(node.id(), sample -> sample.get(HistoryMetric.ROLE) != 0).stream())
                .max(Comparator.naturalOrder());
        Optional<Instant> lost = last(event -> event.is(HistoryEvent.LEADER_WON) || event.is(HistoryEvent.LEADER_LOST))
                .filter(event -> event.is(HistoryEvent.LEADER_LOST))
                .map(NodeEvent::time);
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
                        last(id, HistoryEvent.DISK_SPACE_RECOVERED).map(NodeEvent::time).stream())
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
        return first(id, last(id, HistoryEvent.STARTED).map(NodeEvent::time).orElse(Instant.MIN), codes);
    }

    private Optional<Instant> first(String id, Instant from, String... codes) {
        return incidents.events().stream()
                .filter(event -> event.node().equals(id) && List.of(codes).contains(event.code()))
                .map(NodeEvent::time)
                .filter(time -> !time.isBefore(from))
                .findFirst();
    }

    private Optional<NodeEvent> last(String id, String... codes) {
        return last(event -> event.node().equals(id) && List.of(codes).contains(event.code()));
    }

    private Optional<NodeEvent> last(Predicate<NodeEvent> filter) {
        return incidents.events().stream().filter(filter).reduce((earlier, later) -> later);
    }
}
