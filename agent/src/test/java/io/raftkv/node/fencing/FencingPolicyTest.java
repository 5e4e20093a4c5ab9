package io.raftkv.node.fencing;

import static io.raftkv.node.cluster.HelloFixture.SELF;
import static io.raftkv.node.cluster.HelloFixture.from;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.node.bootstrap.FenceReason;
import io.raftkv.node.cluster.BootIdCodec;
import io.raftkv.node.cluster.HelloFixture.HelloBuilder;
import io.raftkv.raft.PeerAddress;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the meaning of a peer's record of this node, which has the instance i1, five starts and ten entries. */
final class FencingPolicyTest {
    private static final FencingPolicy LEADERLESS = new FencingPolicy(SELF, Optional.empty(), true, 10);
    private static final FencingPolicy LED =
            new FencingPolicy(SELF, Optional.of(new PeerAddress("node2", 7000)), true, 10);

    private static void judged(FencingPolicy policy, HelloBuilder response, FenceReason expected) {
        assertThat(policy.evaluate(response.hello())).isEqualTo(Optional.ofNullable(expected));
    }

    @Test
    void shouldDetectStaleDataDirectoryFromAnyPeer() {
        judged(LED, from("node2").applied(0).recorded("i1", BootIdCodec.of(6, 1), false), FenceReason.OLD_COPY);
        judged(LED, from("node2").applied(0).recorded("i1", BootIdCodec.of(5, 2), false), FenceReason.OLD_COPY);
        judged(LED, from("node2").recorded("i1", BootIdCodec.of(5, 1), false), null);
        judged(LED, from("node2").recorded("i1", BootIdCodec.of(4, 7), false), null);
        judged(LED, from("node2").recorded("i1", null, false), null);
        judged(LED, from("node2").recorded("i9", BootIdCodec.of(6, 1), false), null);
    }

    @Test
    void shouldDetectLostLogEntriesFromAnyPeer() {
        judged(LED, from("node2").applied(0).reached("i1", 11), FenceReason.OLD_COPY);
        judged(LEADERLESS, from("node2").applied(0).reached("i1", 11), FenceReason.OLD_COPY);
        judged(LED, from("node2").reached("i1", 10), null);
        judged(LED, from("node2").reached("i9", 11), null);
    }

    @Test
    void shouldTrustRemovalOrReplacementOnlyFromUpToDatePeer() {
        judged(LED, from("node2").leads().recorded("i1", null, true), FenceReason.REMOVED);
        judged(LED, from("node2").leads().recorded("i9", null, false), FenceReason.OTHER_INSTANCE);
        judged(LED, from("node2").leads().recorded("i9", null, true), FenceReason.REMOVED);
        judged(LED, from("node2").leads().recorded(null, null, false), null);
        judged(LED, from("node2").applied(99).recorded("i9", null, true), null);
        judged(LEADERLESS, from("node2").applied(9).recorded("i9", null, true), null);
        judged(LEADERLESS, from("node2").applied(10).recorded("i1", null, true), FenceReason.REMOVED);
        judged(LEADERLESS, from("node2").applied(10).recorded("i9", null, false), FenceReason.OTHER_INSTANCE);
    }

    @Test
    void shouldNotTrustStaleLeader() {
        judged(LED, from("node3").leads().recorded("i1", null, true), null);
        judged(LED, from("node3").leads().recorded("i9", null, false), null);
        judged(LEADERLESS, from("node3").leads().recorded("i1", null, true), FenceReason.REMOVED);
    }

    @Test
    void shouldTrustOnlyLeaderBeforeOwnJoinIsApplied() {
        FencingPolicy empty = new FencingPolicy(SELF, Optional.empty(), false, 0);
        HelloBuilder restarted = from("node2").applied(90).recorded("i1", null, true);

        judged(empty, restarted, null);
        judged(empty, restarted.leads(), FenceReason.REMOVED);
    }
}
