package io.raftkv.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.util.RepeatedTimer;
import io.raftkv.raft.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Both survivors of a dead leader may stand at the same time. */
final class ElectionTimerTest {
    private static final Duration NEVER = Duration.ofHours(1);
    private static final Duration WITHIN = Duration.ofSeconds(20);

    @TempDir
    private Path directory;

    /**
     * The engine handles the other candidate's request: it holds the node's lock, and then starts the timer anew. This
     * member begins its own election between the two.
     */
    @Test
    void shouldNotDeadlockOnConcurrentVoteRequest() throws Exception {
        TestCluster cluster = new TestCluster(directory);
        TestMember member = cluster.addMember();
        member.electionTimeout(NEVER);
        member.join(1);
        NodeImpl node = EngineInternals.field(member.engine(), "node", NodeImpl.class);
        ElectionTimer.start(node);
        EngineInternals.set(node, "lastLeaderTimestamp", -NEVER.toMillis());
        RepeatedTimer timer = EngineInternals.field(node, "electionTimer", RepeatedTimer.class);
        Lock lock = EngineInternals.field(node, "writeLock", Lock.class);

        Thread standing = daemon("standing", () -> ElectionTimer.fireNow(node));
        Thread answering = daemon("answering", () -> {
            lock.lock();
            try {
                standing.start();
                Await.until("the election waits for the node", () -> standing.getState() == Thread.State.WAITING);
                timer.restart();
            } finally {
                lock.unlock();
            }
        });
        answering.start();

        answering.join(WITHIN.toMillis());
        assertThat(answering.isAlive()).as("the other candidate waits for ever").isFalse();
        standing.join(WITHIN.toMillis());
        assertThat(standing.isAlive()).as("the own election never ends").isFalse();
        cluster.close(); // not after a failure: a member that hangs cannot be closed
    }

    private static Thread daemon(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }
}
