package io.raftkv.node.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.command.Bytes;
import io.raftkv.command.Mutation;
import io.raftkv.disk.DiskFile;
import io.raftkv.disk.LocalDisk;
import io.raftkv.disk.SimulatedDisk;
import io.raftkv.raft.TermReadResult;
import io.raftkv.raft.jraft.JraftFileStore;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotVerificationLevel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests manual restores, in which an operator copies {@code snapshots/} into a data directory and removes the WAL or
 * {@code raft/}, which holds the member's identity.
 *
 * <p>The node's log is in term 40. It has a configuration entry, 20 "kept" keys up to snapshot 21, 20 "later" keys up
 * to snapshot 41, and 5 "unsnapshotted" keys up to index 46. The backup contains only snapshot 21.
 */
@Tag("slow")
class RunbookRestoreTest {
    @TempDir
    private Path directory;

    private Path backup;
    private StartingNode node;

    @BeforeEach
    void makeABackup() throws Exception {
        backup = directory.resolve("backup/snapshots");
        node = new StartingNode(directory.resolve("node1"), "node1", "raft.bootstrap=true");
        try (NodeIncarnation nodeIncarnation = node.startInTerm(40)) {
            nodeIncarnation.members("node1=node1:7000", "node2=node2:7000", "node3=node3:7000");
            nodeIncarnation.write("kept", 20).snapshot();
            StartingNode.copyOver(node.data.resolve("snapshots"), backup);
            nodeIncarnation.write("later", 20).snapshot();
            nodeIncarnation.write("unsnapshotted", 5);
        }
    }

    @Test
    void shouldRestoreSingleNodeFromSnapshotsOnly() throws Exception {
        node.with("raft.enabled", "false");
        Files.move(node.data, directory.resolve("node1.backup.20250109-120000"));
        StartingNode.copyOver(backup, node.data.resolve("snapshots"));

        try (PreparedNode prepared = node.start();
                NodeIncarnation nodeIncarnation = new NodeIncarnation(prepared, 41)) {
            assertThat(nodeIncarnation.has("kept19")).isTrue();
            assertThat(nodeIncarnation.has("later0")).isFalse();
            assertThat(prepared.initialMembership().voters()).hasSize(1);
        }
    }

    /** {@code cp} does not fsync, and the power may fail right after startup. */
    @Test
    void shouldFsyncRestoredFilesBeforeBootstrapping() throws Exception {
        try (NodeIncarnation nodeIncarnation = node.startInTerm(41)) {
            for (int i = 0; i < 5; i++) {
                nodeIncarnation.commit(
                        List.of(new Mutation.Put(Bytes.utf8("large" + i), Bytes.wrap(new byte[40_000]))));
            }
        }
        SimulatedDisk disk = new SimulatedDisk(1);
        copyWithoutFsync(node.data.resolve("snapshots"), disk);
        int segments = 0;
        for (Path file : new LocalDisk().list(node.data)) {
            if (file.toString().endsWith(".wal")) {
                copyWithoutFsync(file, disk);
                segments++;
            }
        }
        assertThat(segments).isGreaterThan(2);

        node.on(disk).start().close();
        disk.crash(SimulatedDisk.Survival.NOTHING);

        try (PreparedNode prepared = node.start()) {
            PublishedSnapshot snapshot = prepared.snapshot().orElseThrow();
            assertThat(SnapshotVerificationLevel.FULL.problems(disk, snapshot.directory()))
                    .isEmpty();
            assertThat(prepared.wal().wal().lastIndex()).isEqualTo(51);
        }
    }

    private static void copyWithoutFsync(Path from, SimulatedDisk to) throws IOException {
        if (Files.isDirectory(from)) {
            to.createDirectories(from);
            for (Path below : new LocalDisk().list(from)) {
                copyWithoutFsync(below, to);
            }
            return;
        }
        to.createDirectories(from.getParent());
        try (DiskFile copy = to.create(from)) {
            copy.write(ByteBuffer.wrap(Files.readAllBytes(from)), 0);
        }
    }

    /** A restore script may continue although it found no files, and an empty node would pass its health check. */
    @Test
    void shouldNotStartEmptyWhenRestoreCopiedNothing() throws Exception {
        node.with("raft.enabled", "false");
        Path oldData = directory.resolve("node1.backup.20250109-120000");
        Files.move(node.data, oldData);
        Files.createDirectory(node.data);

        assertThatThrownBy(node::start)
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining(oldData.toString())
                .hasMessageContaining("raftkvctl restore run");

        Files.move(oldData, directory.resolve("node1.old"));
        try (PreparedNode prepared = node.start()) {
            assertThat(prepared.snapshot())
                    .as("starts empty once the old data has another name")
                    .isEmpty();
        }
    }

    /** A mount point cannot be renamed, so its old data is moved to {@code set-aside/} inside it. */
    @Test
    void shouldNotStartEmptyWhenDirectoryContainsSetAsideData() throws Exception {
        node.with("raft.enabled", "false");
        Path moved = directory.resolve("moved");
        Path oldData = node.data.resolve("set-aside/node1.backup.20250109-120000");
        Files.move(node.data, moved);
        Files.createDirectories(oldData.getParent());
        Files.move(moved, oldData);

        assertThatThrownBy(node::start)
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining(oldData.toString());
    }

    @Test
    void shouldPreferBackupOverNewerLocalSnapshots() throws Exception {
        StartingNode.copyOver(backup, node.data.resolve("snapshots"));
        node.removeLog();
        node.removeRaft();

        try (PreparedNode prepared = node.start();
                NodeIncarnation nodeIncarnation = new NodeIncarnation(prepared, 41)) {
            assertThat(nodeIncarnation.has("kept19")).isTrue();
            assertThat(nodeIncarnation.has("later0")).isFalse();
            assertThat(node.setAsideFiles()).contains("snapshots/snapshot-41");
            assertThat(prepared.identity().bootstrapIndex()).isEqualTo(21);
            assertThat(prepared.wal().wal().firstIndex()).isEqualTo(22);
        }
    }

    @Test
    void shouldLetTheOtherNodesOfARestoredClusterJoinAndSetTheirCopiesAside() throws Exception {
        UUID cluster = UUID.randomUUID();
        StartingNode node2 = new StartingNode(directory.resolve("node2"), "node2", "raft.join_addr=http://node1:8080");
        StartingNode.copyOver(backup, node2.data.resolve("snapshots"));
        node2.acceptJoins(cluster.toString(), 7);

        try (PreparedNode prepared = node2.start()) {
            assertThat(prepared.identity().clusterId()).isEqualTo(cluster);
            assertThat(prepared.identity().epoch()).isEqualTo(7);
            assertThat(prepared.identity().instanceId())
                    .isEqualTo(node2.joins.get(0).instanceId());
            assertThat(prepared.snapshot()).isEmpty();
            assertThat(prepared.wal().wal().firstIndex()).isEqualTo(1);
            assertThat(prepared.initialMembership().voters()).isEmpty();
            assertThat(node2.joins.get(0).auto()).isTrue();
        }
        assertThat(node2.setAsideFiles()).contains("snapshots/snapshot-21/MANIFEST.json");
    }

    @Test
    void shouldReplayLogWhenOnlyRaftDirectoryIsRemoved() throws Exception {
        node.removeRaft();

        try (PreparedNode prepared = node.start();
                NodeIncarnation nodeIncarnation = new NodeIncarnation(prepared, 41)) {
            assertThat(nodeIncarnation.has("unsnapshotted4")).isTrue();
            assertThat(prepared.snapshot().orElseThrow().manifest().index()).isEqualTo(41);
            assertThat(prepared.identity().bootstrapIndex()).isEqualTo(46);
            assertThat(node.setAsideFiles()).noneMatch(name -> name.endsWith(".wal"));
        }
    }

    @Test
    void shouldContinueFromSnapshotTermInNewEpochOfSameCluster() throws Exception {
        UUID cluster = clusterOf(node);
        StartingNode.copyOver(backup, node.data.resolve("snapshots"));
        node.removeLog();
        node.removeRaft();
        try (PreparedNode prepared = node.start()) {
            assertThat(prepared.identity().clusterId()).isEqualTo(cluster);
            assertThat(prepared.identity().epoch()).isGreaterThan(1);
        }
        // If the term restarted at 0, a peer with only the old snapshot would seem newer than the bootstrap node.
        TermReadResult term = new JraftFileStore(new LocalDisk(), node.data.resolve("raft")).readTermAndVote();
        assertThat(term).isInstanceOfSatisfying(TermReadResult.Whole.class, whole -> {
            assertThat(whole.value().term()).isEqualTo(40);
            assertThat(whole.value().vote()).isEmpty();
        });
    }

    @Test
    void shouldRestartFromRestoredData() throws Exception {
        StartingNode.copyOver(backup, node.data.resolve("snapshots"));
        node.removeLog();
        node.removeRaft();
        StoredIdentity bootstrapped;
        try (PreparedNode prepared = node.start();
                NodeIncarnation nodeIncarnation = new NodeIncarnation(prepared, 41)) {
            bootstrapped = prepared.identity();
            nodeIncarnation.write("after", 3);
        }
        try (PreparedNode prepared = node.start();
                NodeIncarnation nodeIncarnation = new NodeIncarnation(prepared, 42)) {
            assertThat(prepared.identity().epoch()).isEqualTo(bootstrapped.epoch());
            assertThat(prepared.identity().instanceId()).isEqualTo(bootstrapped.instanceId());
            assertThat(prepared.identity().bootCounter()).isEqualTo(bootstrapped.bootCounter() + 1);
            assertThat(nodeIncarnation.has("kept0")).isTrue();
            assertThat(nodeIncarnation.has("after2")).isTrue();
        }
    }

    @Test
    void shouldKeepPostRestoreWritesWhenRaftDirectoryIsRemovedAgain() throws Exception {
        StartingNode.copyOver(backup, node.data.resolve("snapshots"));
        node.removeLog();
        node.removeRaft();
        try (NodeIncarnation nodeIncarnation = node.startInTerm(41)) {
            nodeIncarnation.write("after", 3);
        }
        node.removeRaft();
        try (NodeIncarnation nodeIncarnation = node.startInTerm(42)) {
            assertThat(nodeIncarnation.has("after2")).isTrue();
        }
    }

    private static UUID clusterOf(StartingNode node) throws Exception {
        return new IdentityFile(new LocalDisk(), node.data.resolve("raft"))
                .read()
                .orElseThrow()
                .clusterId();
    }
}
