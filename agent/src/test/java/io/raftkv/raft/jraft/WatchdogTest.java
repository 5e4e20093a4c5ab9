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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the watchdog reports a hung Raft engine as a fatal error, but not a slow one. A hang is a deadlock in two
 * consecutive checks, or a probe task that stays incomplete for too many checks while nothing is applied.
 */
final class WatchdogTest {
    @TempDir
    private Path directory;

    private final List<Throwable> fatal = new ArrayList<>();

    @Test
    void shouldReportDeadlockedThreads() throws Exception {
        Lock one = new ReentrantLock();
        Lock other = new ReentrantLock();
        CyclicBarrier both = new CyclicBarrier(2);
        Thread first = startLockingThread("first", one, other, both);
        Thread second = startLockingThread("second", other, one, both);
        try {
            ThreadMXBean threads = ManagementFactory.getThreadMXBean();
            Await.until("both wait for the other's lock", () -> threads.findDeadlockedThreads() != null);
            Watchdog watchdog = new Watchdog(List.of(), () -> 0, () -> false, fatal::add);

            watchdog.check();
            assertThat(fatal)
                    .as("a deadlock with a timed wait may still resolve itself")
                    .isEmpty();
            watchdog.check();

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
        LivenessProbe neverCompleting = new LivenessProbe("no response", "none", task -> {}, () -> {});
        Watchdog watchdog = new Watchdog(List.of(neverCompleting), () -> 0, () -> true, fatal::add);

        for (int i = 0; i < 2 * LivenessProbe.MISSED_CHECKS_MAX; i++) {
            watchdog.check();
        }

        assertThat(fatal).isEmpty();
    }

    private static Thread startLockingThread(String name, Lock mine, Lock others, CyclicBarrier both) {
        Thread thread = new Thread(
                () -> {
                    mine.lock();
                    try {
                        both.await();
                        others.lockInterruptibly();
                    } catch (Exception givenUp) {
                        // Expected: the test ends the deadlock with an interrupt.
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
            member.putAndWait("key", "value");
            JraftEngine engine = (JraftEngine) member.engine();
            assertThat(engine.status().role()).isEqualTo(EngineRole.LEADER);
            long commit = engine.status().commitIndex();
            Lock lock = EngineInternals.field(
                    EngineInternals.field(engine, "node", NodeImpl.class), "writeLock", Lock.class);
            Watchdog watchdog = new Watchdog(engine.livenessProbes(), () -> 0, () -> false, fatal::add);

            lock.lock();
            try {
                // Status requests must not wait for the engine's lock.
                Await.result(CompletableFuture.runAsync(() -> {
                    assertThat(engine.isLeader()).isTrue();
                    assertThat(engine.status().commitIndex()).isGreaterThanOrEqualTo(commit);
                }));

                for (int check = 0; check <= LivenessProbe.MISSED_CHECKS_MAX; check++) {
                    watchdog.check();
                }
                assertThat(fatal).isEmpty();
                watchdog.check();
                assertThat(fatal).singleElement().isInstanceOf(EngineHangsException.class);
                assertThat(fatal.get(0))
                        .hasMessageContaining(
                                "waits for " + Thread.currentThread().getName());
            } finally {
                lock.unlock();
            }
        }
    }

    /** Three probes complete just in time. The fourth never completes, but the applied index keeps advancing. */
    @Test
    void shouldNotTreatSlowEngineAsHung() {
        List<Runnable> waiting = new ArrayList<>();
        LivenessProbe slow = new LivenessProbe("nothing happens", "nobody", waiting::add, () -> {});
        AtomicLong applied = new AtomicLong();
        Watchdog watchdog = new Watchdog(List.of(slow), applied::get, () -> false, fatal::add);

        for (int responses = 0; responses < 3; responses++) {
            for (int check = 0; check <= LivenessProbe.MISSED_CHECKS_MAX; check++) {
                watchdog.check();
            }
            assertThat(waiting).hasSize(1);
            waiting.remove(0).run();
        }
        for (int check = 0; check < 2 * LivenessProbe.MISSED_CHECKS_MAX; check++) {
            applied.incrementAndGet();
            watchdog.check();
        }
        assertThat(fatal).isEmpty();
    }
}
