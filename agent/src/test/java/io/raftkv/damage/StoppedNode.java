package io.raftkv.damage;

import io.raftkv.command.Bytes;
import io.raftkv.command.Mutation;
import io.raftkv.disk.LocalDisk;
import io.raftkv.node.bootstrap.NodeIncarnation;
import io.raftkv.node.bootstrap.PreparedNode;
import io.raftkv.node.bootstrap.StartingNode;
import io.raftkv.node.bootstrap.StoredIdentity;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.TermAndVote;
import io.raftkv.raft.jraft.JraftFileStore;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.wal.WalScanner;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The intact data directory of a stopped voter, and the expected key-value contents after each log entry. */
final class StoppedNode {
    static final String NODE_ID = "node1";
    static final String[] MEMBERS = {"node1=node1:7000", "node2=node2:7000", "node3=node3:7000"};
    static final long TERM = 3;
    /** The header size that agent/docs/formats/wal.md specifies. */
    static final int SEGMENT_HEADER_BYTES = 80;

    /** The layout of the log and the snapshots. */
    enum Shape {
        /** One segment with a few kilobytes of entries, and no snapshot. */
        SMALL_LOG,
        /** A complete log in several segments, and two snapshots. */
        WHOLE_LOG,
        /** Like {@link #WHOLE_LOG}, but compacted, so that the log only continues from the newer snapshot. */
        COMPACTED_LOG
    }

    /** The location of a WAL entry. Each entry had its own fsync. The file is relative to the data directory. */
    record Record(long index, Path file, long offset, long end) {}

    final Path data;
    final StoredIdentity identity;
    final TermAndVote termAndVote = new TermAndVote(TERM, Optional.of(PeerAddress.parse("node2:7000")));
    final List<Record> records = new ArrayList<>();
    final List<Long> snapshots = new ArrayList<>();
    /** The manifests of the snapshots, as they were published. */
    final List<SnapshotManifest> manifests = new ArrayList<>();

    private final Shape shape;
    private final Map<Long, Map<String, String>> contents = new TreeMap<>();

    StoppedNode(Shape shape, Path data) throws Exception {
        this.shape = shape;
        this.data = data;
        PreparedNode prepared = new StartingNode(data, NODE_ID, "raft.bootstrap=true").start();
        identity = prepared.identity();
        try (NodeIncarnation nodeIncarnation = new NodeIncarnation(prepared, TERM)) {
            recordContent(nodeIncarnation.members(MEMBERS));
            populate(nodeIncarnation, new Random(shape.ordinal()));
        }
        LocalDisk disk = new LocalDisk();
        Files.delete(data.resolve("LOCK"));
        disk.deleteTree(data.resolve("state"));
        new JraftFileStore(disk, data.resolve("raft")).writeTermAndVote(termAndVote);
        new WalScanner(disk, data).run((entry, file, offset, length) -> {
            records.add(new Record(entry.index(), file.getFileName(), offset, offset + length));
        });
    }

    private void populate(NodeIncarnation nodeIncarnation, Random random) throws IOException {
        if (shape == Shape.SMALL_LOG) {
            write(nodeIncarnation, random, 28);
            return;
        }
        write(nodeIncarnation, random, 60);
        publish(nodeIncarnation);
        write(nodeIncarnation, random, 60);
        publish(nodeIncarnation);
        write(nodeIncarnation, random, 40);
        if (shape == Shape.COMPACTED_LOG) {
            nodeIncarnation.compact(newestSnapshot() - 5);
        }
    }

    private void publish(NodeIncarnation nodeIncarnation) throws IOException {
        SnapshotManifest manifest = nodeIncarnation.snapshot().manifest();
        manifests.add(manifest);
        snapshots.add(manifest.index());
    }

    private void write(NodeIncarnation nodeIncarnation, Random random, int entries) throws IOException {
        for (int i = 0; i < entries; i++) {
            List<Mutation> mutations = new ArrayList<>();
            for (int remaining = random.nextInt(3); remaining >= 0; remaining--) {
                Bytes key = Bytes.utf8("key" + random.nextInt(40));
                int length = shape == Shape.SMALL_LOG ? random.nextInt(60) : 500 + random.nextInt(2000);
                mutations.add(
                        random.nextInt(6) == 0
                                ? new Mutation.Delete(key)
                                : new Mutation.Put(key, text(random, length)));
            }
            recordContent(nodeIncarnation.commit(mutations));
        }
    }

    private static Bytes text(Random random, int length) {
        StringBuilder text = new StringBuilder();
        while (text.length() < length) {
            text.append(Integer.toString(random.nextInt(), Character.MAX_RADIX));
        }
        return Bytes.utf8(text.toString());
    }

    private void recordContent(NodeIncarnation nodeIncarnation) {
        contents.put(nodeIncarnation.appliedIndex(), nodeIncarnation.content());
    }

    /** Returns the keys with their values and revisions after the entry at the index. */
    Map<String, String> contentAt(long index) {
        return index == 0 ? Map.of() : contents.get(index);
    }

    long lastIndex() {
        return records.get(records.size() - 1).index();
    }

    long newestSnapshot() {
        return snapshots.get(snapshots.size() - 1);
    }

    /** Returns the segments' file names, oldest first. */
    List<Path> segments() {
        return records.stream().map(Record::file).distinct().toList();
    }

    Path lastSegment() {
        return records.get(records.size() - 1).file();
    }

    /** Returns the offset at which a segment's last entry ends. */
    long endOf(Path segment) {
        return records.stream()
                .filter(record -> record.file().equals(segment))
                .mapToLong(Record::end)
                .max()
                .orElseThrow();
    }

    /** Returns all files, relative to the data directory. */
    List<Path> files() {
        try (Stream<Path> all = Files.walk(data)) {
            return all.filter(Files::isRegularFile)
                    .map(data::relativize)
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
