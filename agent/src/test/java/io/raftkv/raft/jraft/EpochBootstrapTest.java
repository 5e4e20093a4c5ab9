package io.raftkv.raft.jraft;

import static io.raftkv.raft.jraft.TestMember.FIRST_EPOCH;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.disk.LocalDisk;
import io.raftkv.raft.Await;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.ReplicatedStateMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the Raft engine loses no acknowledged write when a member bootstraps a new epoch from existing data, as
 * after a restore. An epoch is a generation of the cluster, and each epoch is a separate Raft group.
 */
final class EpochBootstrapTest {
    private static final long OLD_TERM = 40;
    private static final long NEW_EPOCH = 2;

    @TempDir
    Path directory;

    /**
     * If the bootstrap node restarted at term 1 on a snapshot from term 40, its new entries would seem older than the
     * snapshot. A member with only that snapshot could then win an election, or block every election.
     */
    @Test
    void shouldLoseNoAcknowledgedWriteAfterBootstrapFromOldTerm() throws Exception {
        try (TestCluster cluster = new TestCluster(directory)) {
            TestMember bootstrapNode = cluster.addMember();
            bootstrapNode.bootstrapAfterTerm(OLD_TERM - 1);
            cluster.awaitLeader();
            bootstrapNode.putAndWait("old", "value");
            Await.result(bootstrapNode.engine().snapshot());
            bootstrapNode.stop();
            deleteLog(bootstrapNode.dataDirectory());
            new LocalDisk().deleteTree(bootstrapNode.dataDirectory().resolve("raft"));

            bootstrapNode.bootstrapNewEpoch(NEW_EPOCH);
            cluster.awaitLeader();
            assertThat(bootstrapNode.leadingTerm()).isGreaterThan(OLD_TERM);
            join(cluster);
            TestMember third = cluster.addMember();
            Path asInstalled = directory.resolve("as-installed");
            third.whenStateReplaced(() -> copyTree(third.dataDirectory(), asInstalled));
            third.join(NEW_EPOCH);
            cluster.change(leader -> leader.engine().addVoter(third.address()));
            Await.until("the third holds the snapshot", () -> !third.installed().isEmpty());
            long installedIndex = third.installed().get(0).index();

            // Reverts the member to the moment after its InstallSnapshot, as if it had been partitioned since then.
            third.stop();
            new LocalDisk().deleteTree(third.dataDirectory());
            copyTree(asInstalled, third.dataDirectory());
            for (int i = 0; i < 1000; i++) {
                String key = "key" + i;
                String value = "value" + i;
                cluster.change(leader -> leader.put(key, value));
            }
            third.restart(NEW_EPOCH);
            Await.until("the third hears the leader again", () -> third.applied() > installedIndex);
            cluster.awaitLeader().stop();

            TestMember next = cluster.awaitLeader();
            assertThat(next.read("old")).isEqualTo("value");
            for (int i = 0; i < 1000; i++) {
                assertThat(next.readLocal("key" + i)).isEqualTo("value" + i);
            }
        }
    }

    /** An election that a timer begins during the start races with the sole voter's own, and can fail the start. */
    @Test
    void shouldElectASoleVoterOnceWhenItsStartOutlastsTheElectionTimeout() throws Exception {
        Duration electionTimeout = Duration.ofMillis(100);
        try (TestCluster cluster = TestCluster.of(1, directory, electionTimeout)) {
            TestMember member = cluster.awaitLeader();
            member.putAndWait("old", "value");
            Await.result(member.engine().snapshot());
            member.stop();
            deleteLog(member.dataDirectory());
            // As after a restore, the log now begins directly after the snapshot.
            member.bootstrapNewEpoch(NEW_EPOCH);
            long term = cluster.awaitLeader().leadingTerm();
            member.stop();
            AtomicBoolean stalled = new AtomicBoolean();
            member.decorateState(real -> stallingOnce(real, electionTimeout.multipliedBy(5), stalled));

            member.restart(NEW_EPOCH);

            assertThat(stalled).isTrue();
            assertThat(cluster.awaitLeader().read("old")).isEqualTo("value");
            assertThat(member.leadingTerm()).isEqualTo(term + 1);
        }
    }

    /** Stalls the first call from the engine's log thread, for which an election waits. */
    private static ReplicatedStateMachine stallingOnce(
            ReplicatedStateMachine real, Duration stall, AtomicBoolean stalled) {
        return (ReplicatedStateMachine) Proxy.newProxyInstance(
                real.getClass().getClassLoader(),
                new Class<?>[] {ReplicatedStateMachine.class},
                (proxy, method, arguments) -> {
                    if (Thread.currentThread().getName().contains("LogManager") && !stalled.getAndSet(true)) {
                        long endNanos = System.nanoTime() + stall.toNanos();
                        Await.until("the stall is over", () -> System.nanoTime() - endNanos >= 0);
                    }
                    try {
                        return method.invoke(real, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    @Test
    void shouldReplayOldLogWithBootstrapNodeAsOnlyMember() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, directory)) {
            TestMember old = cluster.awaitLeader();
            for (int i = 0; i < 100; i++) {
                old.putAndWait("key" + i, "value" + i);
            }
            cluster.members().forEach(TestMember::stop);

            old.bootstrapNewEpoch(NEW_EPOCH);

            cluster.awaitLeader();
            assertThat(old.read("key99")).isEqualTo("value99");
            assertThat(old.engine().status().membership().voters()).containsExactly(old.address());
            TestMember joiner = join(cluster);
            Await.until("the joiner has everything", () -> "value99".equals(joiner.readLocal("key99")));
            // The leader knows first that the change is committed.
            Await.until(
                    "the joiner knows that it is a voter",
                    () -> joiner.engine().status().membership().voters().contains(joiner.address()));
            assertThat(joiner.engine().status().membership().voters())
                    .containsExactlyInAnyOrder(old.address(), joiner.address());
        }
    }

    @Test
    void shouldIgnoreMembersOfEarlierEpoch() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, directory)) {
            TestMember bootstrapNode = cluster.awaitLeader();
            bootstrapNode.putAndWait("key", "old");
            List<TestMember> others = cluster.members().stream()
                    .filter(member -> member != bootstrapNode)
                    .toList();
            cluster.members().forEach(TestMember::stop);
            bootstrapNode.bootstrapNewEpoch(NEW_EPOCH);
            cluster.awaitLeader();
            bootstrapNode.putAndWait("key", "new");
            long term = bootstrapNode.leadingTerm();

            for (TestMember other : others) {
                other.restart(FIRST_EPOCH);
            }
            Await.until(
                    "the old pair forms its own group", () -> others.stream().anyMatch(TestMember::leads));
            TestMember oldLeader =
                    others.stream().filter(TestMember::leads).findFirst().orElseThrow();
            oldLeader.putAndWait("key", "of the old epoch");

            assertThat(bootstrapNode.read("key")).isEqualTo("new");
            assertThat(bootstrapNode.engine().status().role()).isEqualTo(EngineRole.LEADER);
            assertThat(bootstrapNode.leadingTerm()).isEqualTo(term);
        }
    }

    @Test
    void shouldRejectGapBetweenSnapshotAndLog() throws Exception {
        try (TestCluster cluster = TestCluster.of(1, directory)) {
            TestMember only = cluster.awaitLeader();
            for (int round = 0; round < 3; round++) {
                for (int i = 0; i < 40; i++) {
                    only.putAndWait("key" + i, "x".repeat(1000));
                }
                Await.result(only.engine().snapshot());
            }
            Await.until("the log was shortened", () -> only.firstLogIndex() > 1);
            only.stop();
            new LocalDisk().deleteTree(only.dataDirectory().resolve("snapshots"));

            assertThatThrownBy(() -> only.restart(FIRST_EPOCH))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("entries between them are missing");
        }
    }

    private static TestMember join(TestCluster cluster) throws IOException {
        TestMember joiner = cluster.addMember();
        joiner.join(NEW_EPOCH);
        cluster.change(leader -> leader.engine().addVoter(joiner.address()));
        return joiner;
    }

    private static void deleteLog(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.delete(file);
            }
        }
    }

    private static void copyTree(Path from, Path to) {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Path target = to.resolve(from.relativize(file).toString());
                if (Files.isDirectory(file)) {
                    Files.createDirectories(target);
                } else {
                    Files.copy(file, target);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
