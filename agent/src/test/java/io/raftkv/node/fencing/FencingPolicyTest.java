package io.raftkv.node.fencing;

import static io.raftkv.node.cluster.HelloFixture.SELF;
import static io.raftkv.node.cluster.HelloFixture.from;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.node.cluster.BootIdCodec;
import io.raftkv.node.cluster.HelloFixture;
import io.raftkv.node.cluster.HelloFixture.Greeting;
import io.raftkv.node.fencing.NodeFencer.FencingPolicy;
import io.raftkv.node.fencing.NodeFencer.FencingPolicy.Verdict;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.PeerAddress;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The table of what an answer means, line by line. This node: cluster C, epoch 1, instance i1, start 5, applied 10. */
final class FencingPolicyTest {
    private static final EngineStatus LEADERLESS = HelloFixture.status(EngineRole.FOLLOWER, Optional.empty(), 10);
    private static final EngineStatus LED =
            HelloFixture.status(EngineRole.FOLLOWER, Optional.of(new PeerAddress("node2", 7000)), 10);

    private static void judged(EngineStatus own, Greeting response, Verdict expected) {
        assertThat(FencingPolicy.evaluate(SELF, own, true, response.hello())).isEqualTo(expected);
    }

    @Test
    void shouldCheckClusterAndEpochFirst() {
        judged(LED, from("node2"), Verdict.FINE);
        judged(LED, from("node2").ofCluster("other").epoch(9).leads(), Verdict.FOREIGN);
        judged(LED, from("node2").ofCluster("other").recorded("i1", null, true).leads(), Verdict.FOREIGN);
        judged(LED, from("node2").epoch(2), Verdict.AHEAD);
        judged(LED, from("node2").epoch(2).leads(), Verdict.SUPERSEDED);
        judged(LED, from("node2").epoch(2).follows("node3:7000"), Verdict.SUPERSEDED);
        judged(LED, from("node2").epoch(0).leads().recorded("i9", null, true), Verdict.FINE);
    }

    @Test
    void shouldDetectStaleDataDirectoryFromAnyPeer() {
        judged(LED, from("node2").applied(0).recorded("i1", BootIdCodec.of(6, 1), false), Verdict.OLD_COPY);
        judged(LED, from("node2").applied(0).recorded("i1", BootIdCodec.of(5, 2), false), Verdict.OLD_COPY);
        judged(LED, from("node2").recorded("i1", BootIdCodec.of(5, 1), false), Verdict.FINE);
        judged(LED, from("node2").recorded("i1", BootIdCodec.of(4, 7), false), Verdict.FINE);
        judged(LED, from("node2").recorded("i1", null, false), Verdict.FINE);
        judged(LED, from("node2").recorded("i9", BootIdCodec.of(6, 1), false), Verdict.FINE);
    }

    @Test
    void shouldDetectLostLogEntriesFromAnyPeer() {
        judged(LED, from("node2").applied(0).reached("i1", 11), Verdict.OLD_COPY);
        judged(LEADERLESS, from("node2").applied(0).reached("i1", 11), Verdict.OLD_COPY);
        judged(LED, from("node2").reached("i1", 10), Verdict.FINE);
        judged(LED, from("node2").reached("i9", 11), Verdict.FINE);
        judged(LED, from("node2").epoch(0).reached("i1", 11), Verdict.FINE);
    }

    @Test
    void shouldTrustRemovalOrReplacementOnlyFromUpToDatePeer() {
        judged(LED, from("node2").leads().recorded("i1", null, true), Verdict.REMOVED);
        judged(LED, from("node2").leads().recorded("i9", null, false), Verdict.OTHER_INSTANCE);
        judged(LED, from("node2").leads().recorded("i9", null, true), Verdict.REMOVED);
        judged(LED, from("node2").leads().recorded(null, null, false), Verdict.FINE);
        judged(LED, from("node2").applied(99).recorded("i9", null, true), Verdict.FINE);
        judged(LEADERLESS, from("node2").applied(9).recorded("i9", null, true), Verdict.FINE);
        judged(LEADERLESS, from("node2").applied(10).recorded("i1", null, true), Verdict.REMOVED);
        judged(LEADERLESS, from("node2").applied(10).recorded("i9", null, false), Verdict.OTHER_INSTANCE);
    }

    @Test
    void shouldNotTrustStaleLeader() {
        judged(LED, from("node3").leads().recorded("i1", null, true), Verdict.FINE);
        judged(LED, from("node3").leads().recorded("i9", null, false), Verdict.FINE);
        judged(LEADERLESS, from("node3").leads().recorded("i1", null, true), Verdict.REMOVED);
    }

    @Test
    void shouldTrustOnlyLeaderBeforeOwnJoinIsApplied() {
        EngineStatus empty = HelloFixture.status(EngineRole.FOLLOWER, Optional.empty(), 0);
        Greeting restarted = from("node2").applied(90).recorded("i1", null, true);

        assertThat(FencingPolicy.evaluate(SELF, empty, false, restarted.hello()))
                .isEqualTo(Verdict.FINE);
        assertThat(FencingPolicy.evaluate(SELF, empty, false, restarted.leads().hello()))
                .isEqualTo(Verdict.REMOVED);
    }
}
