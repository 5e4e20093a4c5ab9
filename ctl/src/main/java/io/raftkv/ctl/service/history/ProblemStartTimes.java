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

/** Since when a finding has been true, as far as the nodes remember. Times are by this machine's clock. */
public final class ProblemStartTimes {
    /** A new leader notices within this time that a member is silent. */
    private static final Duration NOTICED = Duration.ofSeconds(30);
    /** A node that runs writes a sample more often than this. */
    private static final Duration SIGN_OF_LIFE = Duration.ofMinutes(2);

    private final ClusterStatus status;
    private final List<NodeHistory> minutes;
    private final List<NodeHistory> hours;
    private final Instant now;
    /** Of all nodes, the oldest first. */
    private final List<ClockAdjustedEvent> events;

    private record ClockAdjustedEvent(String node, Instant time, HistoryEvent event) {
        boolean is(String... codes) {
            return List.of(codes).contains(event.code());
        }

        boolean isAbout(String member) {
            return member.equals(event.details().get("member"));
        }
    }

    /** Either list may lack any node. The hours serve where the minutes do not go back far enough. */
    public ProblemStartTimes(ClusterStatus status, List<NodeHistory> minutes, List<NodeHistory> hours, Instant now) {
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

    /** Each answer measures it anew. One figure for each node keeps an event that was told twice the same. */
    private Duration clockAhead(String id) {
        return pasts(id).findFirst().map(NodeHistory::clockAhead).orElse(Duration.ZERO);
    }

    /** What has to be asked for to date a finding of {@code raftkvctl status}. Events come with either step. */
    public static Set<HistoryResolution> needs(ClusterFinding finding) {
        return switch (finding.code()) {
            case "NO_LEADER", "LAG" -> Set.of(HistoryResolution.MINUTE, HistoryResolution.HOUR);
            case "NODE_DOWN", "NODE_DEGRADED", "NO_VOTE", "DISK", "DISK_RESERVE" -> Set.of(HistoryResolution.HOUR);
            default -> Set.of();
        };
    }

    /** Since when the finding has been true, in this machine's time zone. */
    public static Optional<String> inWords(ClusterFinding finding) {
        return Optional.ofNullable(finding.sinceMillis())
                .map(millis -> inWords(Instant.ofEpochMilli(millis), Instant.now(), ZoneId.systemDefault()));
    }

    /** {@code 09:12 today}, {@code 23:40 yesterday} or {@code 2026-12-17 03:00}. */
    public static String inWords(Instant time, Instant now, ZoneId zone) {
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
            case "NODE_DOWN" -> down(id, now.minus(SIGN_OF_LIFE));
            case "SERVICE_DOWN", "PORT_TAKEN" -> down(id, Instant.MAX);
            case "NO_LEADER" -> leaderless();
            case "NO_VOTE" -> inThisRun(id, HistoryEvent.FENCED).or(() -> silent(id));
            case "NODE_DEGRADED" ->
                inThisRun(id, HistoryEvent.FENCED, HistoryEvent.FILES_GONE, HistoryEvent.DATA_DIFFERS);
            case "DATA_DIFFERS" -> inThisRun(id, HistoryEvent.DATA_DIFFERS);
            case "SNAPSHOT_DAMAGED" -> inThisRun(id, HistoryEvent.SNAPSHOT_DAMAGED);
            case "SNAPSHOTS_FAIL" -> last(id, HistoryEvent.SNAPSHOT_FAILED).map(ClockAdjustedEvent::time);
            case "DISK_RESERVE" -> roomLow(id);
            case "DISK" -> lastWell(id, ProblemStartTimes::hasRoom);
            case "LAG" -> lagging(id);
            default -> Optional.empty();
        };
        return onset.map(time -> time.isAfter(now) ? now : time);
    }

    /**
     * Its own files know best how it ended. A leader knows best when a node was killed or cut off.
     *
     * @param mayRunAfter with a later sign of life it may still run, and only be out of reach
     */
    private Optional<Instant> down(String id, Instant mayRunAfter) {
        Optional<ClockAdjustedEvent> own =
                last(id, HistoryEvent.STARTED, HistoryEvent.STOPPED, HistoryEvent.FAILED, HistoryEvent.VANISHED);
        if (own.isPresent() && !own.get().is(HistoryEvent.STARTED)) {
            return own.map(ClockAdjustedEvent::time);
        }
        Optional<Instant> lastSign = lastWell(id, sample -> true).filter(mayRunAfter::isAfter);
        return silent(id)
                .filter(time -> own.isEmpty() || time.isAfter(own.get().time()))
                .filter(time ->
                        lastSign.isEmpty() || time.isBefore(lastSign.get().plus(SIGN_OF_LIFE)))
                .or(() -> lastSign);
    }

    /**
     * Each new leader finds anew that a member is silent, which continues the silence. A leader that does not has heard
     * the member, even if nobody wrote down that it came back.
     */
    private Optional<Instant> silent(String id) {
        List<Instant> silences = events.stream()
                .filter(told -> told.is(HistoryEvent.MEMBER_SILENT) && told.isAbout(id))
                .map(ClockAdjustedEvent::time)
                .toList();
        Predicate<Instant> unmissed = won -> won.plus(NOTICED).isBefore(now)
                && silences.stream()
                        .allMatch(time -> Duration.between(won, time).abs().compareTo(NOTICED) > 0);
        Instant heard = last(told -> (told.is(HistoryEvent.MEMBER_BACK) && told.isAbout(id))
                        || (told.is(HistoryEvent.LEADER_WON) && unmissed.test(told.time())))
                .map(ClockAdjustedEvent::time)
                .orElse(Instant.MIN);
        return silences.stream().filter(time -> !time.isBefore(heard)).findFirst();
    }

    /** A leader that dies writes nothing down, but the samples of the others show that they know none. */
    private Optional<Instant> leaderless() {
        Optional<Instant> known = status.nodes().stream()
                .flatMap(node -> lastWell(node.id(), sample -> sample.get(HistoryMetric.ROLE) != 0).stream())
                .max(Comparator.naturalOrder());
        Optional<Instant> lost = last(told -> told.is(HistoryEvent.LEADER_WON, HistoryEvent.LEADER_LOST))
                .filter(told -> told.is(HistoryEvent.LEADER_LOST))
                .map(ClockAdjustedEvent::time);
        return Stream.concat(known.stream(), lost.stream()).max(Comparator.naturalOrder());
    }

    /** The first such event since there was room, so that a restart does not make an old shortage a new one. */
    private Optional<Instant> roomLow(String id) {
        long reserve = status.node(id).map(NodeStatus::diskReserveBytes).orElse(0L);
        Optional<Instant> hadRoom = Stream.concat(
                        lastWell(id, sample -> sample.get(HistoryMetric.FREE_BYTES) >= reserve).stream(),
                        last(id, HistoryEvent.ROOM_BACK).map(ClockAdjustedEvent::time).stream())
                .max(Comparator.naturalOrder());
        return first(id, hadRoom.orElse(Instant.MIN), HistoryEvent.ROOM_LOW).or(() -> hadRoom);
    }

    private static boolean hasRoom(HistorySample sample) {
        long size = sample.get(HistoryMetric.DISK_BYTES);
        return Math.round(100.0 * (size - sample.get(HistoryMetric.FREE_BYTES)) / size)
                < NodeStatus.DISK_WARNING_PERCENT;
    }

    /** A member knows what it has not applied. Only its leader knows what it has not even received. */
    private Optional<Instant> lagging(String id) {
        return Stream.of(id, status.leader())
                .flatMap(node ->
                        lastWell(node, sample -> sample.get(HistoryMetric.LAG) <= NodeStatus.LAG_WARNING).stream())
                .min(Comparator.naturalOrder())
                .filter(time -> time.isBefore(now));
    }

    /** The end of the node's last minute, or else hour, in which it was well. */
    private Optional<Instant> lastWell(String id, Predicate<HistorySample> well) {
        return lastWell(minutes, HistoryResolution.MINUTE, id, well)
                .or(() -> lastWell(hours, HistoryResolution.HOUR, id, well));
    }

    private Optional<Instant> lastWell(
            List<NodeHistory> pasts, HistoryResolution step, String id, Predicate<HistorySample> well) {
        return pasts.stream()
                .filter(node -> node.id().equals(id))
                .flatMap(node -> node.samples().stream())
                .filter(well)
                .reduce((earlier, later) -> later)
                .map(sample -> sample.time().plus(step.length()).minus(clockAhead(id)));
    }

    private Stream<NodeHistory> pasts(String id) {
        return Stream.concat(minutes.stream(), hours.stream())
                .filter(node -> node.id().equals(id) && node.missing().isEmpty());
    }

    private Optional<Instant> inThisRun(String id, String... codes) {
        return first(
                id, last(id, HistoryEvent.STARTED).map(ClockAdjustedEvent::time).orElse(Instant.MIN), codes);
    }

    private Optional<Instant> first(String id, Instant from, String... codes) {
        return events.stream()
                .filter(told -> told.node().equals(id) && told.is(codes))
                .map(ClockAdjustedEvent::time)
                .filter(time -> !time.isBefore(from))
                .findFirst();
    }

    private Optional<ClockAdjustedEvent> last(String id, String... codes) {
        return last(told -> told.node().equals(id) && told.is(codes));
    }

    private Optional<ClockAdjustedEvent> last(Predicate<ClockAdjustedEvent> wanted) {
        return events.stream().filter(wanted).reduce((earlier, later) -> later);
    }
}
