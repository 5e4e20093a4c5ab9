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

/**
 * Tests whether node1 fences itself after a peer reports its record of node1. Node1 has the instance ID i1, ten log
 * entries and the boot ID (5, 1), which consists of a start counter and a random number. The arguments of
 * {@code recorded} are the instance ID, the latest boot ID and whether node1 was removed. {@code reached} reports an
 * index that node1 once had on disk.
 */
final class FencingPolicyTest {
    private static final FencingPolicy LEADERLESS = new FencingPolicy(SELF, Optional.empty(), true, 10);
    private static final FencingPolicy LED_BY_NODE2 =
            new FencingPolicy(SELF, Optional.of(new PeerAddress("node2", 7000)), true, 10);

    private static void assertFenceReason(FencingPolicy policy, HelloBuilder response, FenceReason expected) {
        assertThat(policy.evaluate(response.hello())).isEqualTo(Optional.ofNullable(expected));
    }

    @Test
    void shouldDetectStaleDataDirectoryFromAnyPeer() {
        assertFenceReason(
                LED_BY_NODE2,
                from("node2").applied(0).recorded("i1", BootIdCodec.of(6, 1), false),
                FenceReason.OLD_COPY);
        assertFenceReason(
                LED_BY_NODE2,
                from("node2").applied(0).recorded("i1", BootIdCodec.of(5, 2), false),
                FenceReason.OLD_COPY);
        assertFenceReason(LED_BY_NODE2, from("node2").recorded("i1", BootIdCodec.of(5, 1), false), null);
        assertFenceReason(LED_BY_NODE2, from("node2").recorded("i1", BootIdCodec.of(4, 7), false), null);
        assertFenceReason(LED_BY_NODE2, from("node2").recorded("i1", null, false), null);
        assertFenceReason(LED_BY_NODE2, from("node2").recorded("i9", BootIdCodec.of(6, 1), false), null);
    }

    @Test
    void shouldDetectLostLogEntriesFromAnyPeer() {
        assertFenceReason(LED_BY_NODE2, from("node2").applied(0).reached("i1", 11), FenceReason.OLD_COPY);
        assertFenceReason(LEADERLESS, from("node2").applied(0).reached("i1", 11), FenceReason.OLD_COPY);
        assertFenceReason(LED_BY_NODE2, from("node2").reached("i1", 10), null);
        assertFenceReason(LED_BY_NODE2, from("node2").reached("i9", 11), null);
    }

    @Test
    void shouldTrustRemovalOrReplacementOnlyFromUpToDatePeer() {
        assertFenceReason(LED_BY_NODE2, from("node2").leads().recorded("i1", null, true), FenceReason.REMOVED);
        assertFenceReason(LED_BY_NODE2, from("node2").leads().recorded("i9", null, false), FenceReason.OTHER_INSTANCE);
        assertFenceReason(LED_BY_NODE2, from("node2").leads().recorded("i9", null, true), FenceReason.REMOVED);
        assertFenceReason(LED_BY_NODE2, from("node2").leads().recorded(null, null, false), null);
        assertFenceReason(LED_BY_NODE2, from("node2").applied(99).recorded("i9", null, true), null);
        assertFenceReason(LEADERLESS, from("node2").applied(9).recorded("i9", null, true), null);
        assertFenceReason(LEADERLESS, from("node2").applied(10).recorded("i1", null, true), FenceReason.REMOVED);
        assertFenceReason(
                LEADERLESS, from("node2").applied(10).recorded("i9", null, false), FenceReason.OTHER_INSTANCE);
    }

    @Test
    void shouldNotTrustStaleLeader() {
        assertFenceReason(LED_BY_NODE2, from("node3").leads().recorded("i1", null, true), null);
        assertFenceReason(LED_BY_NODE2, from("node3").leads().recorded("i9", null, false), null);
        assertFenceReason(LEADERLESS, from("node3").leads().recorded("i1", null, true), FenceReason.REMOVED);
    }

    @Test
    void shouldTrustOnlyLeaderBeforeOwnJoinIsApplied() {
        FencingPolicy empty = new FencingPolicy(SELF, Optional.empty(), false, 0);
        HelloBuilder restarted = from("node2").applied(90).recorded("i1", null, true);

        assertFenceReason(empty, restarted, null);
        assertFenceReason(empty, restarted.leads(), FenceReason.REMOVED);
    }
}
