package io.raftkv.ctl.service.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.history.HistoryEvent;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

final class NodeHistoryTest {
    /** A reinstalled host starts as a standalone node and elects itself, which is not a leader change in prod. */
    @Test
    void shouldIgnoreTheElectionOfAReinstalledStandaloneNode() {
        HistoryEvent electionInProd = HistoryEvent.of(Instant.ofEpochSecond(2), HistoryEvent.LEADER_WON);
        NodeHistory history = NodeHistory.of(
                "node1",
                List.of(),
                List.of(
                        start(1, "prod"),
                        electionInProd,
                        start(3, "standalone"),
                        HistoryEvent.of(Instant.ofEpochSecond(4), HistoryEvent.LEADER_WON)));

        assertThat(Incidents.of(List.of(history.withoutLeadershipOfOtherClusters("prod")), List.of())
                        .changes())
                .extracting(LeadershipChange::time)
                .containsExactly(electionInProd.time());
        assertThat(history.withoutLeadershipOfOtherClusters(null)).isEqualTo(history);
    }

    private static HistoryEvent start(long second, String cluster) {
        return HistoryEvent.of(
                Instant.ofEpochSecond(second),
                HistoryEvent.STARTED,
                "member_key",
                HistoryEvent.memberKey(cluster, "node1"));
    }
}
