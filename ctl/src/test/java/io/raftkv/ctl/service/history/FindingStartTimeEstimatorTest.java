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

class FindingStartTimeEstimatorTest {
    private static final Instant NOW = at("08:00:00");

    private final List<NodeHistory> pasts = new ArrayList<>();

    @Test
    void shouldKeepOutageStartAcrossLeaderChanges() {
        reported("node1", event("01:00:00", MEMBER_SILENT), event("01:10:00", MEMBER_BACK));
        assertThat(since("NODE_DOWN", "node3")).isEmpty();

        reported("node1", event("02:14:03", MEMBER_SILENT));
        reported("node2", event("03:00:00", LEADER_WON), event("03:00:02", MEMBER_SILENT));
        reported("node1", event("03:59:59", MEMBER_SILENT), event("04:00:00", LEADER_WON));

        assertThat(since("NODE_DOWN", "node3")).contains(at("02:14:03"));
        assertThat(since("NODE_DOWN", "node1")).isEmpty();
    }

    @Test
    void shouldEndOutageThatOnlyThePreviousLeaderReportedJustBeforeAnElection() {
        reported("node1", event("02:59:45", MEMBER_SILENT));
        reported("node2", event("03:00:00", LEADER_WON), event("05:00:00", MEMBER_SILENT));

        assertThat(since("NODE_DOWN", "node3")).contains(at("05:00:00"));
    }

    @Test
    void shouldEndOutageWhenNewLeaderReachesMember() {
        reported("node1", event("02:14:03", MEMBER_SILENT));
        reported("node2", event("03:00:00", LEADER_WON));
        assertThat(since("NODE_DOWN", "node3")).isEmpty();

        reported("node2", event("05:00:00", MEMBER_SILENT));

        assertThat(since("NODE_DOWN", "node3")).contains(at("05:00:00"));
    }

    @Test
    void shouldUseNodeHistoryWhenOutagePrecedesFirstLeader() {
        reported("node2", event("05:00:00", LEADER_WON), event("05:00:02", MEMBER_SILENT));
        measured("node3", HistoryMetric.ROLE, "02:14:00", "02:14:00", 1, 0);
        assertThat(since("SERVICE_DOWN", "node3")).contains(at("02:14:00"));

        reported("node3", event("00:00:00", STARTED), event("02:14:30", STOPPED));

        assertThat(since("SERVICE_DOWN", "node3")).contains(at("02:14:30"));
    }

    @Test
    void shouldReportNoStartTimeForNodeUnreachableOnlyFromClient() {
        measured("node3", HistoryMetric.ROLE, "08:00:00", "08:00:00", 1, 0);

        assertThat(since("NODE_DOWN", "node3")).isEmpty();
        assertThat(since("SERVICE_DOWN", "node3")).contains(NOW);
    }

    @Test
    void shouldCorrectForClockSkewOfReportingNode() {
        List<HistoryEvent> events = List.of(event("02:24:00", MEMBER_SILENT));
        pasts.add(new NodeHistory(
                "node1", List.of(), events, Optional.empty(), Duration.ofMinutes(10), Optional.empty()));

        assertThat(since("NODE_DOWN", "node3")).contains(at("02:14:00"));
    }

    @Test
    void shouldFindStartOfLeaderlessPeriodAfterCrashOrStepDown() {
        reported("node1", event("01:00:00", LEADER_WON), event("01:30:00", LEADER_LOST));
        measured("node1", HistoryMetric.ROLE, "02:14:00", "08:00:00", HistoryMetric.ROLE_FOLLOWER, 0);
        assertThat(since("NO_LEADER", null)).contains(at("02:14:00"));

        reported("node2", event("01:30:01", LEADER_WON), event("02:14:40", LEADER_LOST));

        assertThat(since("NO_LEADER", null)).contains(at("02:14:40"));
    }

    @Test
    void shouldKeepLowDiskStartTimeAcrossRestart() {
        reported(
                "node1",
                event("01:00:00", DISK_SPACE_LOW),
                event("01:30:00", DISK_SPACE_RECOVERED),
                event("02:14:09", DISK_SPACE_LOW));
        reported("node1", event("03:00:00", STARTED), event("03:00:01", DISK_SPACE_LOW));

        assertThat(since("DISK_RESERVE", "node1")).contains(at("02:14:09"));
    }

    @Test
    void shouldReadMemberLagFromLeaderHistory() {
        measured("node3", HistoryMetric.LAG, "08:00:00", "08:00:00", 0, 0);
        assertThat(since("LAG", "node3")).isEmpty();

        measured("node2", HistoryMetric.LAG, "02:14:00", "08:00:00", 3, 5000);

        assertThat(since("LAG", "node3")).contains(at("02:14:00"));
    }

    @Test
    void shouldIgnoreDegradationBeforeLastRestart() {
        reported("node1", event("01:00:00", FENCED), event("02:00:00", STARTED));
        assertThat(since("NODE_DEGRADED", "node1")).isEmpty();

        reported("node1", event("02:14:00", FENCED));

        assertThat(since("NODE_DEGRADED", "node1")).contains(at("02:14:00"));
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
        reported("node1", event("07:57:00", HistoryEvent.FSYNC_SLOW));
        assertThat(since("SLOW_DISK", "node1")).contains(at("07:57:00"));

        reported("node1", event("07:59:00", HistoryEvent.FSYNC_NORMAL));
        assertThat(since("SLOW_DISK", "node1")).isEmpty();
    }

    /** On the day on which Europe changes to summer time. */
    private static Instant at(String time) {
        return Instant.parse("2026-03-29T" + time + "Z");
    }

    private static HistoryEvent event(String time, String code) {
        return new HistoryEvent(at(time).toEpochMilli(), code, Map.of("member", "node3"));
    }

    private void reported(String id, HistoryEvent... events) {
        pasts.add(NodeHistory.of(id, List.of(), List.of(events)));
    }

    private void measured(String id, HistoryMetric historyMetric, String change, String end, long before, long after) {
        List<HistorySample> minutes = Stream.iterate(at("00:00:00"), at(end)::isAfter, time -> time.plusSeconds(60))
                .map(time -> HistorySample.of(time, Map.of(historyMetric, time.isBefore(at(change)) ? before : after)))
                .toList();
        pasts.add(NodeHistory.of(id, minutes, List.of()));
    }

    private Optional<Instant> since(String code, String node) {
        return new FindingStartTimeEstimator(SyntheticCluster.STATUS, pasts, List.of(), NOW)
                .of(new ClusterFinding(FindingSeverity.FAILURE, FindingCode.valueOf(code), node, "", null));
    }
}
