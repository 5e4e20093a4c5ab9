package io.raftkv.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.rpc.impl.AbstractClientService;
import com.alipay.sofa.jraft.util.ThreadId;
import io.raftkv.raft.Await;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A leader that steps down asks a member to stand, and holds the lock of that member's replicator while it does. A
 * lock that stays held stops a thread that takes the answers of members, and all members of a process share those.
 */
final class RejectedLeadershipTransferTest {
    /** The leader does not step down by itself while its only follower is gone. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(10);

    @TempDir
    Path directory;

    @Test
    void shouldLeaveNoLockHeldIfTheSuccessorRefusesBeforeTheCallReturns() throws Exception {
        try (TestCluster cluster = TestCluster.of(2, directory, ELECTION_TIMEOUT)) {
            TestMember leader = cluster.awaitLeader();
            TestMember successor = cluster.follower();
            NodeImpl node = EngineInternals.field(leader.engine(), "node", NodeImpl.class);
            ThreadId replicator = EngineInternals.field(node, "replicatorGroup", ReplicatorGroup.class)
                    .getReplicator(PeerConverter.toEngine(successor.address()));
            ReentrantLock lock = EngineInternals.field(replicator, "lock", ReentrantLock.class);
            AbstractClientService calls = (AbstractClientService) node.getRpcService();
            successor.stop();
            Await.until(
                    "the connection is gone",
                    () -> !calls.isConnected(
                            PeerConverter.toEngine(successor.address()).getEndpoint()));
            Field dialExecutor = AsyncConnectRpcClient.class.getDeclaredField("dialExecutor");
            dialExecutor.setAccessible(true);
            dialExecutor.set(calls.getRpcClient(), new FasterThanItsCaller(lock));

            leader.stop();

            assertThat(lock.getHoldCount())
                    .as("how often the thread that stopped the leader still holds the replicator's lock")
                    .isZero();
        }
    }

    /** As if the caller lost the processor: it goes on when the task has ended, or waits for the caller's lock. */
    private static final class FasterThanItsCaller extends ThreadPoolExecutor {
        private final ReentrantLock lock;

        FasterThanItsCaller(ReentrantLock lock) {
            super(0, 1, 0, TimeUnit.SECONDS, new SynchronousQueue<>());
            this.lock = lock;
        }

        @Override
        public void execute(Runnable task) {
            Thread thread = new Thread(task, "dial");
            thread.start();
            Await.until("the port has refused", () -> !thread.isAlive() || lock.hasQueuedThread(thread));
        }
    }
}
