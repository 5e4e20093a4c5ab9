package io.raftkv.offline;

import io.raftkv.backup.ArchivedStateSummary;
import io.raftkv.backup.BackupManifest;
import io.raftkv.backup.BackupProgressListener;
import io.raftkv.backup.BackupSource;
import io.raftkv.backup.BackupStart;
import io.raftkv.backup.BackupWriter;
import io.raftkv.backup.PreparedBackup;
import io.raftkv.command.Bytes;
import io.raftkv.command.Mutation;
import io.raftkv.disk.LocalDisk;
import io.raftkv.node.bootstrap.NodeIncarnation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * A chain of one full and four incremental backups of a node that wrote random entries in two terms. It records the
 * node's state and time after every entry, as the expected results of restores.
 */
final class BackupChain {
    static final int ARCHIVES = 5;
    private static final int ENTRIES = 60;
    private static final long FIRST_STAMP = 1_700_000_000_000L;

    final Path data;
    final List<Path> archives = new ArrayList<>();
    final long snapshotIndex;
    final long lastIndex;
    private final TreeMap<Long, ArchivedStateSummary> states = new TreeMap<>();
    private final TreeMap<Long, Long> stamps = new TreeMap<>();
    private final Random random;

    BackupChain(Path home, long seed) throws Exception {
        data = home.resolve("node1");
        random = new Random(seed);
        try (NodeIncarnation nodeIncarnation =
                StoppedNodeFixture.node(data).with("raft.bootstrap", "true").startInTerm(StoppedNodeFixture.TERM)) {
            write(nodeIncarnation, ENTRIES);
            snapshotIndex = nodeIncarnation.snapshot().manifest().index();
            write(nodeIncarnation, ENTRIES);
        }
        try (NodeIncarnation nodeIncarnation = StoppedNodeFixture.node(data).startInTerm(StoppedNodeFixture.TERM + 1)) {
            write(nodeIncarnation, ENTRIES);
            // A configuration entry has no timestamp, so it inherits its predecessor's.
            nodeIncarnation.members("node1=node1:7000", "node2=node2:7000");
            recordState(nodeIncarnation, stamps.lastEntry().getValue());
            write(nodeIncarnation, ENTRIES);
            lastIndex = nodeIncarnation.appliedIndex();
        }
        backUp(home);
    }

    private void write(NodeIncarnation nodeIncarnation, int entries) throws IOException {
        for (int i = 0; i < entries; i++) {
            Bytes key = Bytes.utf8("key" + random.nextInt(40));
            nodeIncarnation.commit(List.of(
                    random.nextInt(4) == 0
                            ? new Mutation.Delete(key)
                            : new Mutation.Put(key, Bytes.utf8("x".repeat(random.nextInt(3000))))));
            recordState(nodeIncarnation, FIRST_STAMP + nodeIncarnation.appliedIndex());
        }
    }

    private void recordState(NodeIncarnation nodeIncarnation, long stampMillis) {
        long index = nodeIncarnation.appliedIndex();
        states.put(
                index, new ArchivedStateSummary(index, nodeIncarnation.content().size(), nodeIncarnation.stateHash()));
        stamps.put(index, stampMillis);
    }

    private void backUp(Path home) throws IOException {
        BackupWriter writer = new BackupWriter(new LocalDisk(), Clock.systemUTC());
        BackupStart start = new BackupStart.Snapshot(data.resolve("snapshots/snapshot-" + snapshotIndex));
        long step = (lastIndex - snapshotIndex) / ARCHIVES;
        for (int number = 1; number <= ARCHIVES; number++) {
            long end = number == ARCHIVES ? lastIndex : snapshotIndex + number * step - random.nextInt(10);
            Path archive = home.resolve("b-" + number + ".tar.gz");
            BackupSource source = new BackupSource(start, data, states.get(end), "test", null, null, null);
            PreparedBackup backup =
                    PreparedBackup.of(new LocalDisk(), source, Clock.systemUTC().instant());
            writer.write(backup, archive, BackupProgressListener.NONE);
            BackupManifest manifest = backup.manifest();
            archives.add(archive);
            start = new BackupStart.Continuation(
                    "b-" + number, manifest.clusterId(), manifest.epoch(), manifest.last(), stamps.get(end));
        }
    }

    ArchivedStateSummary stateAt(long index) {
        return states.get(index);
    }

    long stampAt(long index) {
        return stamps.get(index);
    }

    /** Returns the index of the last entry at or before this time. */
    long indexAt(long stampMillis) {
        return stamps.entrySet().stream()
                .filter(entry -> entry.getValue() <= stampMillis)
                .mapToLong(Map.Entry::getKey)
                .max()
                .orElseThrow();
    }
}
