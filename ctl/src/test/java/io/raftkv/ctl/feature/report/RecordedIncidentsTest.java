package io.raftkv.ctl.feature.report;

import static io.raftkv.ctl.feature.report.ClusterReportFixture.hoursAgo;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.Json;
import io.raftkv.api.access.AuditEntry;
import io.raftkv.api.history.HistoryEvent;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The report counts the failures that the nodes recorded, and no planned work. */
final class RecordedIncidentsTest {
    private final ClusterReportFixture cluster = new ClusterReportFixture();

    private ChecklistResult errorsAfterRemoval() {
        cluster.event("node3", hoursAgo(9), HistoryEvent.STARTED);
        cluster.event("node1", hoursAgo(2), HistoryEvent.MEMBER_REMOVED, "member", "node3");
        cluster.event("node2", hoursAgo(2).plusSeconds(1), HistoryEvent.MEMBER_REMOVED, "member", "node3");
        return cluster.item(ChecklistItem.ERRORS);
    }

    @Test
    void shouldCountAnOutageThatAnElectionEndedOnceButNotAnIsolatedFollower() {
        cluster.event("node3", hoursAgo(5), HistoryEvent.LEADER_WON);
        cluster.event("node1", hoursAgo(4), HistoryEvent.NO_LEADER, "silent", "node2,node3,");
        cluster.event("node1", hoursAgo(4).plusSeconds(80), HistoryEvent.LEADER_FOUND);
        for (String node : List.of("node1", "node2")) {
            cluster.event(node, hoursAgo(2), HistoryEvent.NO_LEADER, "silent", "node3,");
            cluster.event(node, hoursAgo(2).plusSeconds(80), HistoryEvent.LEADER_FOUND);
        }
        cluster.event("node1", hoursAgo(2).plusSeconds(80), HistoryEvent.LEADER_WON);

        assertThat(cluster.item(ChecklistItem.ERRORS).toString()).containsOnlyOnce("the cluster had no leader");
        assertThat(cluster.item(ChecklistItem.SPEED).toString()).contains("1 leader change");
    }

    @Test
    void shouldDateACrashByTheLeadersLastContact() {
        Instant crash = hoursAgo(3);
        cluster.event("node3", crash.minusSeconds(55), HistoryEvent.VANISHED);
        cluster.event("node1", crash, HistoryEvent.MEMBER_SILENT, "member", "node3");

        assertThat(ReportEvent.of(cluster.histories()))
                .filteredOn(event -> event.words().equals("node3 terminated unexpectedly"))
                .extracting(ReportEvent::time)
                .containsExactly(crash);
    }

    @Test
    void shouldNotCountAPlannedRemovalAsAFailure() {
        cluster.event("node3", hoursAgo(2), HistoryEvent.FENCED, "problem", "REMOVED");

        assertThat(errorsAfterRemoval().toString()).doesNotContain("failure");
    }

    @Test
    void shouldNotCountANodeThatWasStoppedBeforeItsRemoval() {
        cluster.event("node3", hoursAgo(3), HistoryEvent.STOPPED);
        cluster.event("node1", hoursAgo(3).plusSeconds(1), HistoryEvent.MEMBER_SILENT, "member", "node3");

        assertThat(errorsAfterRemoval().toString()).doesNotContain("failure");
    }

    @Test
    void shouldCountANodeThatDiedAndWasRemoved() {
        cluster.event("node1", hoursAgo(3), HistoryEvent.MEMBER_SILENT, "member", "node3");

        assertThat(errorsAfterRemoval().toString()).contains("1 node or cluster failure", "node3 stopped responding");
    }

    @Test
    void shouldCountAFreezeButNotABriefPause() {
        cluster.event("node1", hoursAgo(4), HistoryEvent.MEMBER_SILENT, "member", "node2");
        cluster.event("node1", hoursAgo(4).plusSeconds(6), HistoryEvent.MEMBER_BACK, "member", "node2");
        cluster.event("node1", hoursAgo(3), HistoryEvent.MEMBER_SILENT, "member", "node3");
        cluster.event("node1", hoursAgo(3).plusSeconds(145), HistoryEvent.MEMBER_BACK, "member", "node3");

        assertThat(cluster.item(ChecklistItem.ERRORS).toString())
                .contains("1 node or cluster failure", "node3 stopped responding");
    }

    @Test
    void shouldCountAStalledDiskOnceWithItsCause() {
        cluster.event("node1", hoursAgo(3), HistoryEvent.MEMBER_SILENT, "member", "node3");
        cluster.event("node3", hoursAgo(3).plusSeconds(4), HistoryEvent.PROBLEM_BEGAN, "problem", "DISK_STALLED");

        assertThat(errorsAfterRemoval().toString()).contains("1 node or cluster failure", "node3 had a stalled disk");
    }

    @Test
    void shouldNameCorruptionAfterTheNodeHasRepairedItself() {
        cluster.event("node3", hoursAgo(3), HistoryEvent.FAILED, "reason", "read failed: block checksum mismatch");
        cluster.event("node3", hoursAgo(3).plusSeconds(5), HistoryEvent.STARTED);

        assertThat(cluster.item(ChecklistItem.ERRORS).toString())
                .contains("node3 exited because of a corrupt data file (its disk may be failing)");
    }

    @ParameterizedTest
    @CsvSource({"false,DUE", "true,GOOD"})
    void shouldBeDueAfterATotalLossButNotAfterRestoringARunningCluster(boolean wasRunning, ChecklistVerdict verdict) {
        cluster.event(
                "node1",
                hoursAgo(1),
                HistoryEvent.RESTORED,
                "state_ms",
                hoursAgo(2).toEpochMilli(),
                "events_preserved",
                wasRunning);

        assertThat(cluster.item(ChecklistItem.ERRORS).verdict()).isEqualTo(verdict);
        assertThat(cluster.item(ChecklistItem.RUNBOOKS).toString()).contains("1 incident");
    }

    @Test
    void shouldCountAJoinOnceHoweverManyRequestsItTakes() {
        List<AuditEntry> requests = List.of(
                request(0, "join", "node4"),
                request(5, "join", "node4"),
                request(6, "join", "node5"),
                request(7, "remove", "node4"),
                request(9, "join", "node4"));

        assertThat(AggregatedRequests.of(requests, List.of(), hoursAgo(9)).membershipChanges())
                .extracting(MaintenanceCause::description)
                .containsExactly("a node joined", "a node joined", "a node was removed", "a node joined");
    }

    private static AuditEntry request(int second, String route, String node) {
        return Json.mapper()
                .convertValue(
                        Map.of(
                                "time",
                                hoursAgo(1).plusSeconds(second).toString(),
                                "action",
                                "POST /cluster/" + route,
                                "status",
                                200,
                                "target",
                                Map.of("node_id", node)),
                        AuditEntry.class);
    }
}
