package io.raftkv.raft.jraft;

import static io.raftkv.raft.jraft.TestMember.FIRST_EPOCH;
import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.util.ThreadId;
import io.raftkv.raft.Await;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.Membership;
import io.raftkv.raft.MembershipChangeException;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.ProposalRejectedException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests membership changes on real Raft engines. {@code cluster.change} retries on the leader until it succeeds. */
final class MembershipTest {
    @TempDir
    Path directory;

    @Test
    void shouldReplicateToNonvoterWithoutCountingItTowardQuorum() throws Exception {
        try (TestCluster cluster = TestCluster.of(1, directory)) {
            TestMember leader = cluster.awaitLeader();
            TestMember nonvoter = cluster.addMember();
            nonvoter.join(FIRST_EPOCH);

            cluster.change(member -> member.engine().addNonvoter(nonvoter.address()));
            leader.putAndWait("key", "value");
            Await.until(
                    "the nonvoter knows the leader",
                    () -> nonvoter.engine().status().leader().isPresent());

            assertThat(nonvoter.read("key")).isEqualTo("value");
            assertThat(nonvoter.engine().status().role()).isEqualTo(EngineRole.LEARNER);
            assertThat(leader.engine().status().membership())
                    .isEqualTo(new Membership(List.of(leader.address()), List.of(nonvoter.address())));
            Await.until(
                    "the nonvoter's match index has caught up",
                    () -> leader.engine().progress().get(nonvoter.address()).matchIndex()
                            == leader.engine().status().lastLogIndex());
            nonvoter.stop();
            leader.putAndWait("alone", "still commits");
        }
    }

    /** On a busy machine, the leader's thread can be descheduled between sending a request and adding its listener. */
    @Test
    void shouldPromoteOnIdleClusterWhenResponsePrecedesCatchUpListener() throws Exception {
        try (TestCluster cluster = TestCluster.of(1, directory)) {
            TestMember leader = cluster.awaitLeader();
            TestMember joiner = cluster.addMember();
            joiner.join(FIRST_EPOCH);
            cluster.change(member -> member.engine().addNonvoter(joiner.address()));
            leader.putAndWait("key", "value");
            Await.until("the joiner has caught up", () -> "value".equals(joiner.readLocal("key")));
            delayListenerUntilResponse(leader, PeerConverter.toEngine(joiner.address()));

            Await.result(leader.engine().addVoter(joiner.address()));

            assertThat(leader.engine().status().membership().voters()).contains(joiner.address());
        }
    }

    private static void delayListenerUntilResponse(TestMember leader, PeerId peer) throws ReflectiveOperationException {
        NodeImpl node = EngineInternals.field(leader.engine(), "node", NodeImpl.class);
        ReplicatorGroup group = EngineInternals.field(node, "replicatorGroup", ReplicatorGroup.class);
        InvocationHandler delaying = (proxy, method, arguments) -> {
            if (method.getName().equals("waitCaughtUp")) {
                Await.until("the member has responded", () -> hasResponded(group.getReplicator(peer)));
            }
            return method.invoke(group, arguments);
        };
        Field field = NodeImpl.class.getDeclaredField("replicatorGroup");
        field.setAccessible(true);
        field.set(
                node,
                Proxy.newProxyInstance(
                        NodeImpl.class.getClassLoader(), new Class<?>[] {ReplicatorGroup.class}, delaying));
    }

    private static boolean hasResponded(ThreadId replicator) {
        try {
            return EngineInternals.field(replicator.lock(), "hasSucceeded", Boolean.class);
        } finally {
            replicator.unlock();
        }
    }

    @Test
    void shouldPromoteNonvoterAndTreatChangesAsIdempotent() throws Exception {
        try (TestCluster cluster = TestCluster.of(1, directory)) {
            TestMember leader = cluster.awaitLeader();
            TestMember joiner = cluster.addMember();
            joiner.join(FIRST_EPOCH);
            PeerAddress peer = joiner.address();

            cluster.change(member -> member.engine().addNonvoter(peer));
            cluster.change(member -> member.engine().addNonvoter(peer));
            cluster.change(member -> member.engine().addVoter(peer));
            cluster.change(member -> member.engine().addVoter(peer));
            cluster.change(member -> member.engine().addNonvoter(peer));

            assertThat(leader.engine().status().membership())
                    .isEqualTo(new Membership(List.of(leader.address(), peer), List.of()));
            Await.until(
                    "the promoted member has become a follower",
                    () -> joiner.engine().status().role() == EngineRole.FOLLOWER);

            cluster.change(member -> member.engine().remove(peer));
            cluster.change(member -> member.engine().remove(peer));
            assertThat(leader.engine().status().membership().voters()).containsExactly(leader.address());
        }
    }

    @Test
    void shouldRemoveADeadMember() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, directory)) {
            TestMember leader = cluster.awaitLeader();
            TestMember dead = cluster.follower();
            dead.stop();

            cluster.change(member -> member.engine().remove(dead.address()));

            assertThat(leader.engine().status().membership().voters())
                    .hasSize(2)
                    .doesNotContain(dead.address());
            leader.putAndWait("key", "value");
        }
    }

    /** Only the new member can become the leader, and the voter that was down does not know that member. */
    @Test
    void shouldElectAMemberThatAVoterDoesNotKnowYet() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, directory)) {
            TestMember leader = cluster.awaitLeader();
            TestMember down = cluster.follower();
            down.stop();
            TestMember replaced = cluster.follower();
            TestMember newcomer = cluster.addMember();
            newcomer.join(FIRST_EPOCH);
            cluster.change(member -> member.engine().addVoter(newcomer.address()));
            cluster.change(member -> member.engine().remove(replaced.address()));
            replaced.stop();
            leader.putAndWait("key", "value");
            assertThat(newcomer.read("key")).isEqualTo("value");
            leader.stop();
            Await.until(
                    "the newcomer has abandoned the election that the stopping leader triggered",
                    () -> newcomer.engine().status().role() == EngineRole.FOLLOWER);

            down.restart(FIRST_EPOCH);

            assertThat(cluster.awaitLeader()).isSameAs(newcomer);
            assertThat(down.read("key")).isEqualTo("value");
        }
    }

    @Test
    void shouldLetTheLeaderRemoveItself() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, directory)) {
            TestMember removed = cluster.awaitLeader();
            removed.putAndWait("key", "value");

            Await.result(removed.engine().remove(removed.address()));

            Await.until("the removed leader stepped down", () -> !removed.leads());
            TestMember next = cluster.awaitLeader();
            assertThat(next).isNotSameAs(removed);
            assertThat(next.read("key")).isEqualTo("value");
            assertThat(next.engine().status().membership().voters()).hasSize(2).doesNotContain(removed.address());
            assertThat(removed.engine().status().role()).isEqualTo(EngineRole.INACTIVE);
        }
    }

    @Test
    void shouldRefuseToRemoveTheOnlyVoter() throws Exception {
        try (TestCluster cluster = TestCluster.of(1, directory)) {
            TestMember leader = cluster.awaitLeader();

            assertThat(Await.failure(leader.engine().remove(leader.address())))
                    .isInstanceOf(MembershipChangeException.class);
            leader.putAndWait("key", "value");
        }
    }

    @Test
    void shouldRefuseChangesOnAFollower() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, directory)) {
            TestMember leader = cluster.awaitLeader();

            Throwable failure = Await.failure(cluster.follower().engine().remove(leader.address()));

            assertThat(failure).isInstanceOf(ProposalRejectedException.class);
        }
    }

    @Test
    void shouldTransferLeadershipToNamedMember() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, directory)) {
            TestMember leader = cluster.awaitLeader();
            TestMember successor = cluster.follower();
            leader.putAndWait("key", "value");

            List<CompletableFuture<?>> inFlight = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                inFlight.add(leader.put("other" + i, "value"));
            }

            Await.result(leader.engine().transferLeadership(successor.address()));

            assertThat(leader.readLocal("other199"))
                    .as("applied before leadership is offered")
                    .isEqualTo("value");
            inFlight.forEach(Await::result);
            Await.until("the successor leads", successor::leads);
            assertThat(successor.read("key")).isEqualTo("value");
            successor.putAndWait("key", "newer");
            assertThat(leader.read("key")).isEqualTo("newer");
        }
    }
}
