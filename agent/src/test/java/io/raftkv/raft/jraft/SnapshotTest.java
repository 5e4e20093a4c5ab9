package io.raftkv.raft.jraft;

import static io.raftkv.raft.jraft.TestMember.FIRST_EPOCH;
import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import com.alipay.sofa.jraft.util.ThreadId;
import com.google.protobuf.Message;
import io.raftkv.raft.Await;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.snapshot.SnapshotMember;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests snapshots, log compaction and snapshot transfers on real Raft engines. WAL segments are 16 KiB, so each round
 * of 40 filler values spans several segments.
 */
final class SnapshotTest {
    private static final String FILLER = "x".repeat(1000);

    @TempDir
    Path directory;

    @Test
    void shouldPublishAppliedStateWithActiveMembership() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, directory)) {
            TestMember leader = cluster.awaitLeader();
            leader.putAndWait("key", "value");
            long applied = leader.applied();

            SnapshotManifest snapshot = Await.result(leader.engine().snapshot());

            assertThat(snapshot.index()).isGreaterThanOrEqualTo(applied);
            assertThat(snapshot.keyCount()).isEqualTo(1);
            assertThat(snapshot.members())
                    .extracting(SnapshotMember::address)
                    .containsExactlyInAnyOrderElementsOf(cluster.members().stream()
                            .map(member -> member.address().toString())
                            .toList());
            assertThat(snapshot.members()).extracting(SnapshotMember::suffrage).containsOnly("Voter");
            assertThat(leader.dataDirectory().resolve("snapshots/snapshot-" + snapshot.index()))
                    .isDirectory();
        }
    }

    @Test
    void shouldAcknowledgeInstallOfAlreadyAppliedSnapshot() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, directory)) {
            TestMember leader = cluster.awaitLeader();
            TestMember follower = cluster.follower();
            leader.putAndWait("a", "1");
            long oldIndex = leader.applied();
            leader.putAndWait("b", "2");
            Node engine = NodeManager.getInstance().getAllNodes().stream()
                    .filter(node -> node.getNodeId().getPeerId().equals(PeerConverter.toEngine(follower.address())))
                    .findFirst()
                    .orElseThrow();
            Await.until("the follower is further", () -> engine.getLastAppliedLogIndex() > oldIndex);
            InstallSnapshotRequest late = InstallSnapshotRequest.newBuilder()
                    .setGroupId(engine.getGroupId())
                    .setServerId(leader.address().toString())
                    .setPeerId(follower.address().toString())
                    .setTerm(leader.leadingTerm())
                    .setMeta(SnapshotMeta.newBuilder()
                            .setLastIncludedIndex(oldIndex)
                            .setLastIncludedTerm(leader.leadingTerm()))
                    .setUri("nowhere")
                    .build();

            Message response =
                    new InstallSnapshotProcessor(Runnable::run).processRequest0((RaftServerService) engine, late, null);

            assertThat(((InstallSnapshotResponse) response).getSuccess()).isTrue();
            assertThat(follower.read("b")).isEqualTo("2");
        }
    }

    @Test
    void shouldReturnNewestSnapshotWhenNothingWasAppliedSince() throws Exception {
        try (TestCluster cluster = TestCluster.of(1, directory)) {
            TestMember only = cluster.awaitLeader();
            only.putAndWait("key", "value");

            SnapshotManifest first = Await.result(only.engine().snapshot());

            assertThat(Await.result(only.engine().snapshot())).isEqualTo(first);
        }
    }

    @Test
    void shouldCompleteEveryConcurrentSnapshotRequest() throws Exception {
        try (TestCluster cluster = TestCluster.of(1, directory)) {
            TestMember only = cluster.awaitLeader();
            only.putAndWait("key", "value");

            List<CompletableFuture<SnapshotManifest>> calls = List.of(
                    only.engine().snapshot(),
                    only.engine().snapshot(),
                    only.engine().snapshot());

            assertThat(calls)
                    .extracting(Await::result)
                    .extracting(SnapshotManifest::keyCount)
                    .containsOnly(1L);
        }
    }

    @Test
    void shouldCompactLogAfterSnapshotsAndRestartFromThem() throws Exception {
        try (TestCluster cluster = TestCluster.of(1, directory)) {
            TestMember only = cluster.awaitLeader();
            writeAndSnapshot(only, 3);
            Await.until("the first segments are gone", () -> firstSegmentIsGone(only));
            only.stop();

            only.restart(FIRST_EPOCH);

            cluster.awaitLeader();
            assertThat(only.read("round0-key0")).isEqualTo(FILLER);
            assertThat(only.read("round2-key39")).isEqualTo(FILLER);
        }
    }

    @Test
    void shouldDeleteAReceivedSnapshotAfterTheNextSnapshot() throws Exception {
        try (TestCluster cluster = TestCluster.of(1, directory)) {
            TestMember leader = cluster.awaitLeader();
            writeAndSnapshot(leader, 3);
            Await.until("the first segments are gone", () -> firstSegmentIsGone(leader));
            TestMember joiner = cluster.addMember();
            joiner.join(FIRST_EPOCH);
            cluster.change(member -> member.engine().addNonvoter(joiner.address()));
            leader.putAndWait("after", "the snapshot");
            Await.until("the joiner caught up", () -> "the snapshot".equals(joiner.readLocal("after")));
            assertThat(joiner.read("after")).isEqualTo("the snapshot");
            Path received = joiner.engine().snapshotCopiesUpTo(Long.MAX_VALUE).get(0);

            Await.result(joiner.engine().snapshot());

            assertThat(received).doesNotExist();
        }
    }

    @Test
    void shouldInstallSnapshotWhenNeededEntriesAreCompacted() throws Exception {
        try (TestCluster cluster = TestCluster.of(1, directory)) {
            TestMember leader = cluster.awaitLeader();
            writeAndSnapshot(leader, 3);
            Await.until("the first segments are gone", () -> firstSegmentIsGone(leader));
            TestMember joiner = cluster.addMember();
            joiner.join(FIRST_EPOCH);

            cluster.change(member -> member.engine().addNonvoter(joiner.address()));
            leader.putAndWait("after", "the snapshot");
            // A read gives up after two seconds; on a busy machine the snapshot may take longer to arrive.
            Await.until("the joiner caught up", () -> "the snapshot".equals(joiner.readLocal("after")));

            assertThat(joiner.read("after")).isEqualTo("the snapshot");
            assertThat(joiner.installed()).hasSize(1);
            assertThat(joiner.read("round0-key0")).isEqualTo(FILLER);
            assertThat(joiner.state().header().hash())
                    .isEqualTo(leader.state().header().hash());

            cluster.change(member -> member.engine().addVoter(joiner.address()));
            joiner.stop();
            joiner.restart(FIRST_EPOCH);
            cluster.awaitLeader();
            Await.until("the joiner is back", () -> "the snapshot".equals(joiner.readLocal("after")));
            assertThat(joiner.read("round2-key39")).isEqualTo(FILLER);
        }
    }

    /** Backups request snapshots. If each one restarted the transfer, a new member might never catch up under load. */
    @Test
    void shouldNotRestartTransferWhenAnotherSnapshotIsRequested() throws Exception {
        try (TestCluster cluster = TestCluster.of(1, directory)) {
            TestMember leader = cluster.awaitLeader();
            writeAndSnapshot(leader, 3);
            Await.until("the first segments are gone", () -> firstSegmentIsGone(leader));
            TestMember joiner = cluster.addMember();
            AtomicReference<SnapshotManifest> secondSnapshot = new AtomicReference<>();
            joiner.whenStateReplaced(() -> {
                for (int i = 0; i < 40; i++) {
                    leader.putAndWait("meanwhile" + i, FILLER);
                }
                secondSnapshot.compareAndSet(null, Await.result(leader.engine().snapshotPreservingTransfers()));
            });
            joiner.join(FIRST_EPOCH);

            cluster.change(member -> member.engine().addNonvoter(joiner.address()));
            Await.until("the joiner caught up", () -> FILLER.equals(joiner.readLocal("meanwhile39")));

            assertThat(joiner.installed()).hasSize(1);
            assertThat(secondSnapshot.get().index())
                    .isGreaterThan(joiner.installed().get(0).index());
        }
    }

    /** The leader compacts its log during the transfer, as it does when its disk fills up. */
    @Test
    void shouldNotRestartTransferWhenLogIsCompacted() throws Exception {
        try (TestCluster cluster = TestCluster.of(1, directory)) {
            TestMember leader = cluster.awaitLeader();
            writeAndSnapshot(leader, 3);
            Await.until("the first segments are gone", () -> firstSegmentIsGone(leader));
            long firstBefore = leader.firstLogIndex();
            TestMember joiner = cluster.addMember();
            joiner.whenStateReplaced(() -> {
                leader.putAndWait("meanwhile", FILLER);
                leader.engine().compactLog();
                Await.until("the log is shorter", () -> leader.firstLogIndex() > firstBefore);
            });
            joiner.join(FIRST_EPOCH);

            cluster.change(member -> member.engine().addNonvoter(joiner.address()));
            leader.putAndWait("after", FILLER);
            Await.until("the joiner caught up", () -> FILLER.equals(joiner.readLocal("after")));

            assertThat(joiner.installed()).hasSize(1);
            assertThat(joiner.readLocal("meanwhile")).isEqualTo(FILLER);
        }
    }

    @Test
    void shouldSnapshotDuringWrites() throws Exception {
        try (TestCluster cluster = TestCluster.of(1, directory)) {
            TestMember only = cluster.awaitLeader();
            List<CompletableFuture<?>> writes = new ArrayList<>();
            for (int i = 0; i < 2000; i++) {
                writes.add(only.put("key" + i, "value" + i));
                if (i % 500 == 250) {
                    writes.add(only.engine().snapshot());
                }
            }
            writes.forEach(Await::result);
            only.stop();
            only.restart(FIRST_EPOCH);
            cluster.awaitLeader();
            for (int i = 0; i < 2000; i++) {
                assertThat(only.readLocal("key" + i)).isEqualTo("value" + i);
            }
        }
    }

    /** A leader that has missed a follower's acknowledgments resends entries, here from the first one. */
    @Test
    void shouldAcceptResentEntriesThatFollowerHasCompacted() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, directory)) {
            TestMember leader = cluster.awaitLeader();
            TestMember follower = cluster.follower();
            leader.putAndWait("compacted", "1");
            assertThat(follower.read("compacted")).isEqualTo("1");
            Await.result(follower.engine().snapshot());
            follower.engine().compactLog();
            Node node = EngineInternals.field(leader.engine(), "node", Node.class);
            ThreadId replicator = EngineInternals.field(node, "replicatorGroup", ReplicatorGroup.class)
                    .getReplicator(PeerConverter.toEngine(follower.address()));
            EngineInternals.set(replicator.lock(), "nextIndex", 1);
            replicator.unlock();

            leader.putAndWait("new", "2");

            Await.until(
                    "the follower applies or fails",
                    () -> follower.readLocal("new") != null || follower.fatalCause() != null);
            assertThat(follower.fatalCause()).isNull();
            assertThat(follower.readLocal("new")).isEqualTo("2");
        }
    }

    /** The test holds a replicator's lock, as the replicator does between the engine's range check and its read. */
    @Test
    void shouldNotDeleteASegmentWhileAReplicatorReads() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, directory)) {
            TestMember leader = cluster.awaitLeader();
            writeAndSnapshot(leader, 1);
            Node node = EngineInternals.field(leader.engine(), "node", Node.class);
            ThreadId replicator = EngineInternals.field(node, "replicatorGroup", ReplicatorGroup.class)
                    .listReplicators()
                    .get(0);
            ReentrantLock reading = EngineInternals.field(replicator, "lock", ReentrantLock.class);
            Thread purge = new Thread(leader.engine()::purgeLog);

            reading.lock();
            try {
                purge.start();
                Await.until("the deletion waits or ends", () -> reading.hasQueuedThread(purge) || !purge.isAlive());
                assertThat(leader.firstLogIndex()).isEqualTo(1);
            } finally {
                reading.unlock();
            }

            purge.join();
            assertThat(leader.firstLogIndex()).isGreaterThan(1);
        }
    }

    private static void writeAndSnapshot(TestMember leader, int rounds) {
        for (int round = 0; round < rounds; round++) {
            for (int i = 0; i < 40; i++) {
                leader.putAndWait("round" + round + "-key" + i, FILLER);
            }
            Await.result(leader.engine().snapshot());
        }
    }

    private static boolean firstSegmentIsGone(TestMember member) {
        try (var files = Files.list(member.dataDirectory())) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".wal"))
                    .noneMatch(name -> name.endsWith("-0000000000000000001.wal"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
