package io.raftkv.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.core.NodeImpl;
import io.raftkv.raft.Await;
import io.raftkv.raft.EngineHangsException;
import io.raftkv.raft.EngineRole;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that hangs ends itself; one that is slow does not. */
final class WatchdogTest {
    @TempDir
    private Path directory;

    private final List<Throwable> fatal = new ArrayList<>();

    @Test
    void shouldReportDeadlockedThreads() throws Exception {
        Lock one = new ReentrantLock();
        Lock other = new ReentrantLock();
        CyclicBarrier both = new CyclicBarrier(2);
        Thread first = taking("first", one, other, both);
        Thread second = taking("second", other, one, both);
        try {
            ThreadMXBean threads = ManagementFactory.getThreadMXBean();
            Await.until("both wait for the other's lock", () -> threads.findDeadlockedThreads() != null);
            Watchdog watch = new Watchdog(List.of(), () -> 0, () -> false, fatal::add);

            watch.check();
            assertThat(fatal).as("they may find a way out").isEmpty();
            watch.check();

            assertThat(fatal).singleElement().isInstanceOf(EngineHangsException.class);
            assertThat(fatal.get(0)).hasMessageContaining("first waits for second");
            assertThat(fatal.get(0).getStackTrace()).isNotEmpty();
        } finally {
            first.interrupt();
            second.interrupt();
            first.join();
            second.join();
        }
        fatal.clear();
        Watchdog later = new Watchdog(List.of(), () -> 0, () -> false, fatal::add);
        later.check();
        later.check();
        assertThat(fatal).isEmpty();
    }

    @Test
    void shouldNotRestartANodeThatWaitsForItsDisk() {
        LivenessProbe missing = new LivenessProbe("no response", "none", task -> {}, () -> {});
        Watchdog watch = new Watchdog(List.of(missing), () -> 0, () -> true, fatal::add);

        for (int i = 0; i < 2 * LivenessProbe.MISSED_CHECKS_MAX; i++) {
            watch.check();
        }

        assertThat(fatal).isEmpty();
    }

    private static Thread taking(String name, Lock mine, Lock others, CyclicBarrier both) {
        Thread thread = new Thread(
                () -> {
                    mine.lock();
                    try {
                        both.await();
                        others.lockInterruptibly();
                    } catch (Exception givenUp) {
                        // What the test waits for at its end.
                    } finally {
                        mine.unlock();
                    }
                },
                name);
        thread.start();
        return thread;
    }

    @Test
    void shouldExitWhenLockIsNeverReleasedAndKeepRespondingUntilThen() throws Exception {
        try (TestCluster cluster = TestCluster.of(1, directory)) {
            TestMember member = cluster.awaitLeader();
            member.putNow("key", "value");
            JraftEngine engine = (JraftEngine) member.engine();
            assertThat(engine.status().role()).isEqualTo(EngineRole.LEADER);
            long commit = engine.status().commitIndex();
            Lock lock = EngineInternals.field(
                    EngineInternals.field(engine, "node", NodeImpl.class), "writeLock", Lock.class);
            Watchdog watch = new Watchdog(engine.livenessProbes(), () -> 0, () -> false, fatal::add);

            lock.lock();
            try {
                Thread client = new Thread(() -> {
                    assertThat(engine.isLeader()).isTrue();
                    assertThat(engine.status().commitIndex()).isGreaterThanOrEqualTo(commit);
                });
                client.start();
                client.join(Await.DEADLINE.toMillis());
                assertThat(client.isAlive())
                        .as("a client waits with the engine")
                        .isFalse();

                for (int look = 0; look <= LivenessProbe.MISSED_CHECKS_MAX; look++) {
                    watch.check();
                }
                assertThat(fatal).isEmpty();
                watch.check();
                assertThat(fatal).singleElement().isInstanceOf(EngineHangsException.class);
                assertThat(fatal.get(0))
                        .hasMessageContaining(
                                "waits for " + Thread.currentThread().getName());
            } finally {
                lock.unlock();
            }
        }
    }

    /** Each answer comes just in time; then none does, while the node applies a long log. */
    @Test
    void shouldNotTreatSlowEngineAsHung() {
        List<Runnable> waiting = new ArrayList<>();
        LivenessProbe slow = new LivenessProbe("nothing happens", "nobody", waiting::add, () -> {});
        AtomicLong applied = new AtomicLong();
        Watchdog watch = new Watchdog(List.of(slow), applied::get, () -> false, fatal::add);

        for (int responses = 0; responses < 3; responses++) {
            for (int look = 0; look <= LivenessProbe.MISSED_CHECKS_MAX; look++) {
                watch.check();
            }
            assertThat(waiting).hasSize(1);
            waiting.remove(0).run();
        }
        for (int look = 0; look < 2 * LivenessProbe.MISSED_CHECKS_MAX; look++) {
            applied.incrementAndGet();
            watch.check();
        }
        assertThat(fatal).isEmpty();
    }
}
