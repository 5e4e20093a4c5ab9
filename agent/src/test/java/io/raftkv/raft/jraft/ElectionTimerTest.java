package io.raftkv.raft.jraft;

import static io.raftkv.raft.jraft.TestMember.FIRST_EPOCH;
import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.util.RepeatedTimer;
import io.raftkv.raft.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After a leader has died, both survivors may start an election at the same time. */
final class ElectionTimerTest {
    private static final Duration NEVER = Duration.ofHours(1);
    private static final Duration WITHIN = Duration.ofSeconds(20);

    @TempDir
    private Path directory;

    /**
     * The engine handles another candidate's vote request by locking the node and then restarting the election timer.
     * This member starts its own election between those two steps.
     */
    @Test
    void shouldNotDeadlockOnConcurrentVoteRequest() throws Exception {
        TestCluster cluster = new TestCluster(directory);
        TestMember member = cluster.addMember();
        member.electionTimeout(NEVER);
        member.join(FIRST_EPOCH);
        NodeImpl node = EngineInternals.field(member.engine(), "node", NodeImpl.class);
        ElectionTimer.start(node);
        EngineInternals.set(node, "lastLeaderTimestamp", -NEVER.toMillis());
        RepeatedTimer timer = EngineInternals.field(node, "electionTimer", RepeatedTimer.class);
        Lock lock = EngineInternals.field(node, "writeLock", Lock.class);

        Thread campaigning = daemon("campaigning", () -> ElectionTimer.fireNow(node));
        Thread voting = daemon("voting", () -> {
            lock.lock();
            try {
                campaigning.start();
                Await.until("the election waits for the node", () -> campaigning.getState() == Thread.State.WAITING);
                timer.restart();
            } finally {
                lock.unlock();
            }
        });
        voting.start();

        voting.join(WITHIN.toMillis());
        assertThat(voting.isAlive()).as("the vote request is deadlocked").isFalse();
        campaigning.join(WITHIN.toMillis());
        assertThat(campaigning.isAlive())
                .as("this member's election is deadlocked")
                .isFalse();
        cluster.close(); // Not in a finally block, because closing a deadlocked member would hang.
    }

    private static Thread daemon(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }
}
