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
 * A leader that steps down asks a member to campaign, and holds that member's replicator lock during the call. A leaked
 * lock would block one of the response threads, which all members in a process share.
 */
final class RejectedLeadershipTransferTest {
    /** The timeout is long enough that the leader does not step down while its only follower is stopped. */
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
            AbstractClientService rpcService = (AbstractClientService) node.getRpcService();
            successor.stop();
            Await.until(
                    "the connection is gone",
                    () -> !rpcService.isConnected(
                            PeerConverter.toEngine(successor.address()).getEndpoint()));
            Field dialExecutor = AsyncConnectRpcClient.class.getDeclaredField("dialExecutor");
            dialExecutor.setAccessible(true);
            dialExecutor.set(rpcService.getRpcClient(), new CallerBlockingExecutor(lock));

            leader.stop();

            assertThat(lock.getHoldCount())
                    .as("how often the thread that stopped the leader still holds the replicator's lock")
                    .isZero();
        }
    }

    /**
     * Simulates a descheduled caller, which continues only once the task has finished or is blocked on the caller's
     * lock.
     */
    private static final class CallerBlockingExecutor extends ThreadPoolExecutor {
        private final ReentrantLock lock;

        CallerBlockingExecutor(ReentrantLock lock) {
            super(0, 1, 0, TimeUnit.SECONDS, new SynchronousQueue<>());
            this.lock = lock;
        }

        @Override
        public void execute(Runnable task) {
            Thread thread = new Thread(task, "dial");
            thread.start();
            Await.until("the connection has been refused", () -> !thread.isAlive() || lock.hasQueuedThread(thread));
        }
    }
}
