package io.raftkv.ctl.service.history;

import static io.raftkv.api.history.HistoryEvent.DISK_SPACE_LOW;
import static io.raftkv.api.history.HistoryEvent.DISK_SPACE_RECOVERED;
import static io.raftkv.api.history.HistoryEvent.FENCED;
import static io.raftkv.api.history.HistoryEvent.LEADER_LOST;
import static io.raftkv.api.history.HistoryEvent.LEADER_WON;
import static io.raftkv.api.history.HistoryEvent.MEMBER_BACK;
import static io.raftkv.api.history.HistoryEvent.MEMBER_SILENT;
import static io.raftkv.api.history.HistoryEvent.STARTED;
import static io.raftkv.api.history.HistoryEvent.STOPPED;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.history.HistoryEvent;
import io.raftkv.api.history.HistoryMetric;
import io.raftkv.api.history.HistorySample;
import io.raftkv.ctl.base.cluster.ClusterFinding;
import io.raftkv.ctl.base.cluster.FindingCode;
import io.raftkv.ctl.base.cluster.FindingSeverity;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests how raftkvctl derives the start of a current problem (a finding) from the events and samples that the nodes
 * have recorded. The current time is 08:00, and node2 is the leader. A leader records {@code MEMBER_SILENT} and
 * {@code MEMBER_BACK} when a member stops and resumes responding. In these tests, that member is always node3.
 */
class FindingStartTimeEstimatorTest {
    private static final Instant NOW = at("08:00:00");

    private final List<NodeHistory> histories = new ArrayList<>();

    @Test
    void shouldKeepOutageStartAcrossLeaderChanges() {
        addEvents("node1", event("01:00:00", MEMBER_SILENT), event("01:10:00", MEMBER_BACK));
        assertThat(startOf("NODE_DOWN", "node3")).isEmpty();

        addEvents("node1", event("02:14:03", MEMBER_SILENT));
        addEvents("node2", event("03:00:00", LEADER_WON), event("03:00:02", MEMBER_SILENT));
        addEvents("node1", event("03:59:59", MEMBER_SILENT), event("04:00:00", LEADER_WON));

        assertThat(startOf("NODE_DOWN", "node3")).contains(at("02:14:03"));
        assertThat(startOf("NODE_DOWN", "node1")).isEmpty();
    }

    @Test
    void shouldEndOutageThatOnlyThePreviousLeaderReportedJustBeforeAnElection() {
        addEvents("node1", event("02:59:45", MEMBER_SILENT));
        addEvents("node2", event("03:00:00", LEADER_WON), event("05:00:00", MEMBER_SILENT));

        assertThat(startOf("NODE_DOWN", "node3")).contains(at("05:00:00"));
    }

    /** A new leader is assumed to have reached every member that it does not report as silent within 30 seconds. */
    @Test
    void shouldEndOutageWhenNewLeaderReachesMember() {
        addEvents("node1", event("02:14:03", MEMBER_SILENT));
        addEvents("node2", event("03:00:00", LEADER_WON));
        assertThat(startOf("NODE_DOWN", "node3")).isEmpty();

        addEvents("node2", event("05:00:00", MEMBER_SILENT));

        assertThat(startOf("NODE_DOWN", "node3")).contains(at("05:00:00"));
    }

    @Test
    void shouldUseNodeHistoryWhenOutagePrecedesFirstLeader() {
        addEvents("node2", event("05:00:00", LEADER_WON), event("05:00:02", MEMBER_SILENT));
        addSamples("node3", HistoryMetric.ROLE, "02:14:00", "02:14:00", 1, 0);
        assertThat(startOf("SERVICE_DOWN", "node3")).contains(at("02:14:00"));

        addEvents("node3", event("00:00:00", STARTED), event("02:14:30", STOPPED));

        assertThat(startOf("SERVICE_DOWN", "node3")).contains(at("02:14:30"));
    }

    @Test
    void shouldReportNoStartTimeForNodeUnreachableOnlyFromClient() {
        addSamples("node3", HistoryMetric.ROLE, "08:00:00", "08:00:00", 1, 0);

        assertThat(startOf("NODE_DOWN", "node3")).isEmpty();
        assertThat(startOf("SERVICE_DOWN", "node3")).contains(NOW);
    }

    @Test
    void shouldCorrectForClockSkewOfReportingNode() {
        List<HistoryEvent> events = List.of(event("02:24:00", MEMBER_SILENT));
        histories.add(new NodeHistory(
                "node1", List.of(), events, Optional.empty(), Duration.ofMinutes(10), Optional.empty()));

        assertThat(startOf("NODE_DOWN", "node3")).contains(at("02:14:00"));
    }

    @Test
    void shouldFindStartOfLeaderlessPeriodAfterCrashOrStepDown() {
        addEvents("node1", event("01:00:00", LEADER_WON), event("01:30:00", LEADER_LOST));
        // The role 0 means that the node knows no leader.
        addSamples("node1", HistoryMetric.ROLE, "02:14:00", "08:00:00", HistoryMetric.ROLE_FOLLOWER, 0);
        assertThat(startOf("NO_LEADER", null)).contains(at("02:14:00"));

        addEvents("node2", event("01:30:01", LEADER_WON), event("02:14:40", LEADER_LOST));

        assertThat(startOf("NO_LEADER", null)).contains(at("02:14:40"));
    }

    @Test
    void shouldKeepLowDiskStartTimeAcrossRestart() {
        addEvents(
                "node1",
                event("01:00:00", DISK_SPACE_LOW),
                event("01:30:00", DISK_SPACE_RECOVERED),
                event("02:14:09", DISK_SPACE_LOW));
        addEvents("node1", event("03:00:00", STARTED), event("03:00:01", DISK_SPACE_LOW));

        assertThat(startOf("DISK_RESERVE", "node1")).contains(at("02:14:09"));
    }

    @Test
    void shouldReadMemberLagFromLeaderHistory() {
        addSamples("node3", HistoryMetric.LAG, "08:00:00", "08:00:00", 0, 0);
        assertThat(startOf("LAG", "node3")).isEmpty();

        addSamples("node2", HistoryMetric.LAG, "02:14:00", "08:00:00", 3, 5000);

        assertThat(startOf("LAG", "node3")).contains(at("02:14:00"));
    }

    @Test
    void shouldIgnoreDegradationBeforeLastRestart() {
        addEvents("node1", event("01:00:00", FENCED), event("02:00:00", STARTED));
        assertThat(startOf("NODE_DEGRADED", "node1")).isEmpty();

        addEvents("node1", event("02:14:00", FENCED));

        assertThat(startOf("NODE_DEGRADED", "node1")).contains(at("02:14:00"));
    }

    @Test
    void shouldFormatDayInLocalTimeZone() {
        ZoneId berlin = ZoneId.of("Europe/Berlin");

        assertThat(Stream.of(6, 10, 33)
                        .map(hours -> FindingStartTimeEstimator.format(NOW.minusSeconds(3600L * hours), NOW, berlin)))
                .containsExactly("04:00 today", "23:00 yesterday", "00:00 yesterday");
        assertThat(FindingStartTimeEstimator.format(NOW.minus(Duration.ofDays(2)), NOW, berlin))
                .isEqualTo("2026-03-27 09:00");
    }

    @Test
    void shouldDateASlowDiskUntilItRecovers() {
        addEvents("node1", event("07:57:00", HistoryEvent.FSYNC_SLOW));
        assertThat(startOf("SLOW_DISK", "node1")).contains(at("07:57:00"));

        addEvents("node1", event("07:59:00", HistoryEvent.FSYNC_NORMAL));
        assertThat(startOf("SLOW_DISK", "node1")).isEmpty();
    }

    /** Returns a UTC time on the day on which Europe changes to daylight saving time. */
    private static Instant at(String time) {
        return Instant.parse("2026-03-29T" + time + "Z");
    }

    private static HistoryEvent event(String time, String code) {
        return new HistoryEvent(at(time).toEpochMilli(), code, Map.of("member", "node3"));
    }

    private void addEvents(String id, HistoryEvent... events) {
        histories.add(NodeHistory.of(id, List.of(), List.of(events)));
    }

    /** Adds one sample per minute from midnight until {@code end}, whose value switches at {@code change}. */
    private void addSamples(
            String id, HistoryMetric historyMetric, String change, String end, long before, long after) {
        List<HistorySample> minutes = Stream.iterate(at("00:00:00"), at(end)::isAfter, time -> time.plusSeconds(60))
                .map(time -> HistorySample.of(time, Map.of(historyMetric, time.isBefore(at(change)) ? before : after)))
                .toList();
        histories.add(NodeHistory.of(id, minutes, List.of()));
    }

    private Optional<Instant> startOf(String code, String node) {
        return new FindingStartTimeEstimator(SyntheticCluster.STATUS, histories, List.of(), NOW)
                .of(new ClusterFinding(FindingSeverity.FAILURE, FindingCode.valueOf(code), node, "", null));
    }
}
