package io.raftkv.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.disk.LocalDisk;
import io.raftkv.node.bootstrap.NodeIncarnation;
import io.raftkv.node.bootstrap.PreparedNode;
import io.raftkv.node.bootstrap.StartingNode;
import io.raftkv.raft.RaftEngineStub;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotInvalidException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DatabaseCompactionRunTest {
    @TempDir
    private Path directory;

    /** On a full disk, a compaction first deletes the older snapshots, so it must verify the newest one. */
    @Test
    void shouldKeepOlderSnapshotsIfTheNewestIsDamaged() throws Exception {
        Path data = directory.resolve("data");
        PreparedNode prepared = new StartingNode(data, "node1", "raft.bootstrap=true").start();
        try (NodeIncarnation nodeIncarnation = new NodeIncarnation(prepared, 1)) {
            nodeIncarnation.write("old", 10);
            PublishedSnapshot older = nodeIncarnation.snapshot();
            nodeIncarnation.write("new", 10);
            Path damaged = nodeIncarnation.snapshot().directory().resolve("CURRENT");
            Files.write(damaged, new byte[(int) Files.size(damaged)]);
            DiskReserveGuard full = new DiskReserveGuard("node1", new LocalDisk(), directory, Long.MAX_VALUE);
            DatabaseCompactionRun compaction = new DatabaseCompactionRun(
                    FakeBackupEngine.parts(data, prepared), new RaftEngineStub(), full, null, Duration.ZERO);

            assertThatThrownBy(compaction::run).isInstanceOf(SnapshotInvalidException.class);

            assertThat(older.directory()).isDirectory();
        }
    }
}
