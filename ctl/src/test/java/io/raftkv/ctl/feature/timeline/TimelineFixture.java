package io.raftkv.ctl.feature.timeline;

import io.raftkv.api.access.AuditEntry;
import io.raftkv.api.event.EventRecord;
import io.raftkv.api.history.HistoryEvent;
import io.raftkv.api.history.HistoryMetric;
import io.raftkv.api.history.HistoryResolution;
import io.raftkv.api.history.HistorySample;
import io.raftkv.ctl.base.journal.KnownOperation;
import io.raftkv.ctl.base.journal.OperatorIdentity;
import io.raftkv.ctl.base.output.TimeRange;
import io.raftkv.ctl.service.audit.CommandAuditEntry;
import io.raftkv.ctl.service.audit.CommandAuditEntry.Phase;
import io.raftkv.ctl.service.history.ClusterEventLog;
import io.raftkv.ctl.service.history.FiredAlert;
import io.raftkv.ctl.service.history.NodeHistory;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/** The history of three nodes from midnight to noon, to which a test adds its events. node1 leads at first. */
final class TimelineFixture {
    static final TimeRange TIME_RANGE = new TimeRange(at("00:00"), at("12:00"));

    final List<FiredAlert> alerts = new ArrayList<>();
    final List<BackupGap> backupGaps = new ArrayList<>();
    final List<KnownOperation> operations = new ArrayList<>();
    final Set<String> down = new HashSet<>();
    final List<String> unreadAuditLogs = new ArrayList<>();
    final Map<String, Duration> clockAhead = new HashMap<>();

    private final Map<String, List<HistoryEvent>> events = new TreeMap<>();
    private final Map<String, Map<Instant, HistorySample>> minutes = new HashMap<>();
    private final List<TimelineAuditEntry> requests = new ArrayList<>();
    private final List<EventRecord> replicated = new ArrayList<>();
    private final List<CommandAuditEntry> commands = new ArrayList<>();

    TimelineFixture() {
        for (String node : List.of("node1", "node2", "node3")) {
            HistoryEvent started = new HistoryEvent(
                    at("00:00").minus(Duration.ofDays(2)).toEpochMilli(),
                    HistoryEvent.STARTED,
                    Map.of("version", "1.2.0"));
            events.put(node, new ArrayList<>(List.of(started)));
            minutes.put(node, new TreeMap<>());
        }
        events.get("node1")
                .add(new HistoryEvent(
                        at("00:00").minus(Duration.ofDays(1)).toEpochMilli(), HistoryEvent.LEADER_WON, Map.of()));
    }

    static Instant at(String time) {
        return LocalDate.of(2026, 12, 17).atTime(LocalTime.parse(time)).toInstant(ZoneOffset.UTC);
    }

    /** @param details alternating names and values */
    TimelineFixture event(String time, String node, String code, String... details) {
        Instant nodeTime = at(time).plus(clockAhead.getOrDefault(node, Duration.ZERO));
        events.get(node).add(new HistoryEvent(nodeTime.toEpochMilli(), code, map(details)));
        return this;
    }

    private static Map<String, String> map(String... namesAndValues) {
        Map<String, String> map = new HashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            map.put(namesAndValues[i], namesAndValues[i + 1]);
        }
        return map;
    }

    /** Records the value in each minute of the period. It is added to a counter, and replaces a gauge. */
    TimelineFixture count(String since, String until, String node, HistoryMetric historyMetric, long value) {
        for (Instant time = at(since); time.isBefore(at(until)); time = time.plusSeconds(60)) {
            HistorySample before = minutes.get(node).getOrDefault(time, HistorySample.of(time, Map.of()));
            minutes.get(node)
                    .put(
                            time,
                            HistorySample.of(
                                    time,
                                    each -> each == historyMetric
                                            ? each.kind().merge(before.get(each), value)
                                            : before.get(each)));
        }
        return this;
    }

    TimelineFixture ordinaryLoad() {
        return count("00:00", "12:00", "node1", HistoryMetric.GETS, 5000)
                .count("00:00", "12:00", "node1", HistoryMetric.PUTS, 600)
                .count("00:00", "12:00", "node1", HistoryMetric.DELETES, 4)
                .count("00:00", "12:00", "node1", HistoryMetric.ROLE, HistoryMetric.ROLE_LEADER)
                .count("00:00", "12:00", "node1", HistoryMetric.KEYS, 5000);
    }

    /** Adds an entry to node1's audit log. {@code operation} is an operation's ID, or {@code null}. */
    TimelineFixture request(
            String time, String operator, String operation, String action, int status, String... target) {
        requests.add(new TimelineAuditEntry(
                at(time),
                new AuditEntry(
                        1,
                        at(time).toString(),
                        "node1",
                        "id" + requests.size(),
                        "anonymous",
                        operator,
                        "192.0.2.7",
                        null,
                        null,
                        null,
                        action,
                        map(target),
                        null,
                        operation,
                        status,
                        status < 400 ? null : status == 409 ? "NO_CONTINUATION" : "UNAUTHENTICATED",
                        5,
                        null)));
        return this;
    }

    /** Adds one audit entry that summarizes several requests. */
    TimelineFixture requestSummary(String first, String last, String action, int count, int deletedKeys) {
        return request(
                last,
                null,
                null,
                action,
                200,
                "first",
                at(first).toString(),
                "last",
                at(last).toString(),
                "requests",
                "" + count,
                "deleted_keys",
                "" + deletedKeys);
    }

    /** Leaves only the event log's copy of a node's events. */
    TimelineFixture formerMember(String node) {
        events.remove(node).forEach(event -> replicated.add(EventRecord.of(new UUID(0, 1), node, event)));
        return this;
    }

    TimelineFixture withoutHistory(String node) {
        events.get(node).clear();
        return this;
    }

    TimelineFixture command(String since, String until, String operation, int exitCode, String words) {
        commands.add(new CommandAuditEntry(
                1,
                at(until).toString(),
                Phase.ENDED,
                "id" + commands.size(),
                new OperatorIdentity("eva", null, "ops1", null),
                7,
                "1.2.0",
                "prod",
                null,
                List.of(words.split(" ")),
                operation,
                exitCode,
                Duration.between(at(since), at(until)).toMillis(),
                null));
        return this;
    }

    TimelineSources sources() {
        List<NodeHistory> hours = new ArrayList<>();
        List<NodeHistory> byMinute = new ArrayList<>();
        events.forEach((node, reported) -> {
            Duration ahead = clockAhead.getOrDefault(node, Duration.ZERO);
            Map<Instant, HistorySample> sums = new TreeMap<>();
            minutes.get(node)
                    .forEach((time, sample) -> sums.merge(
                            HistoryResolution.HOUR.startOf(time),
                            HistorySample.of(HistoryResolution.HOUR.startOf(time), sample::get),
                            HistorySample::merge));
            hours.add(new NodeHistory(
                    node, List.copyOf(sums.values()), reported, Optional.empty(), ahead, Optional.empty()));
            byMinute.add(new NodeHistory(
                    node,
                    List.copyOf(minutes.get(node).values()),
                    reported,
                    Optional.empty(),
                    ahead,
                    Optional.empty()));
        });
        requests.sort(Comparator.comparing(TimelineAuditEntry::time));
        return new TimelineSources(
                at("12:00"),
                hours,
                byMinute,
                new ClusterEventLog(replicated, List.of(), Optional.empty()),
                down,
                requests,
                unreadAuditLogs,
                commands,
                Set.of(),
                operations,
                backupGaps,
                alerts);
    }

    List<String> reported() {
        return lines(TimelineBuilder.grouped(sources(), TIME_RANGE));
    }

    static List<String> lines(List<TimelineEntry> entries) {
        return entries.stream()
                .map(entry -> clock(entry.time())
                        + (entry.until() == null
                                ? "-"
                                : entry.until().equals(entry.time()) ? "" : "-" + clock(entry.until()))
                        + " " + entry.text())
                .toList();
    }

    private static LocalTime clock(Instant time) {
        return LocalTime.ofInstant(time, ZoneOffset.UTC).withNano(0);
    }
}
