package io.raftkv.offline;

import io.raftkv.node.bootstrap.NodeIncarnation;
import io.raftkv.node.bootstrap.StartingNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.RandomAccessFile;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The data directory of a stopped member of a three-node cluster, with several WAL segments, two snapshots and entries
 * after the snapshots. Also provides methods that run offline commands and corrupt files.
 */
final class StoppedNodeFixture {
    /** Pads each entry to about 3 KB, so that a few entries fill a 64 KiB segment. */
    static final String LONG = "x".repeat(3000);

    static final long TERM = 3;

    final Path data;
    final String stateHash;
    final long lastIndex;
    final long firstSnapshotIndex;
    final long secondSnapshotIndex;

    StoppedNodeFixture(Path data) throws Exception {
        this.data = data;
        StartingNode node = node(data).with("raft.bootstrap", "true");
        try (NodeIncarnation nodeIncarnation = node.startInTerm(TERM)) {
            nodeIncarnation.members("node1=node1:7000", "node2=node2:7000", "node3=node3:7000");
            firstSnapshotIndex =
                    nodeIncarnation.write("a" + LONG, 20).snapshot().manifest().index();
            secondSnapshotIndex =
                    nodeIncarnation.write("b" + LONG, 20).snapshot().manifest().index();
            nodeIncarnation.write("tail", 5);
            stateHash = nodeIncarnation.stateHash();
            lastIndex = nodeIncarnation.appliedIndex();
        }
    }

    /** Returns an agent that can be started on the data directory. */
    static StartingNode node(Path data) throws IOException {
        return new StartingNode(data, "node1");
    }

    /** Copies the data directory, including its timestamps, so that a test can corrupt the copy. */
    Path copyTo(Path target) {
        return copy(data, target);
    }

    static Path copy(Path from, Path to) {
        try {
            Process process = new ProcessBuilder("cp", "-a", from.toString(), to.toString()).start();
            if (process.waitFor() != 0) {
                throw new AssertionError(
                        "cp -a failed: " + new String(process.getErrorStream().readAllBytes()));
            }
            return to;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** The exit code, standard output and standard error of a command. */
    record CommandOutput(int exitCode, String out, String err) {}

    static CommandOutput run(Object... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        String[] words = Stream.of(arguments).map(Object::toString).toArray(String[]::new);
        int exitCode = OfflineCommand.forArguments(List.of(words))
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(words);
        return new CommandOutput(exitCode, out.toString(), err.toString());
    }

    static List<Path> segments(Path data) throws IOException {
        return matching(data, ".wal");
    }

    /** Returns the snapshot's newest SST file, which the previous snapshot does not share. */
    Path newestTableOf(Path copy, long snapshotIndex) throws IOException {
        List<Path> tables = matching(copy.resolve("snapshots/snapshot-" + snapshotIndex), ".sst");
        return tables.get(tables.size() - 1);
    }

    private static List<Path> matching(Path directory, String suffix) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .sorted()
                    .toList();
        }
    }

    /** Flips one bit in place, as a faulty disk would, so that all hard links to the file are affected. */
    static void flipBit(Path file, long offset) throws IOException {
        try (RandomAccessFile opened = new RandomAccessFile(file.toFile(), "rw")) {
            opened.seek(offset);
            int before = opened.read();
            opened.seek(offset);
            opened.write(before ^ 0x10);
        }
    }

    /** Returns the modification time and SHA-256 digest of every file, so that tests can detect any modification. */
    static Map<String, String> fileDigests(Path directory) throws IOException {
        Map<String, String> all = new TreeMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                String content = Files.isDirectory(file)
                        ? "directory"
                        : HexFormat.of()
                                .formatHex(MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file)));
                all.put(file.toString(), Files.getLastModifiedTime(file) + " " + content);
            }
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
        return all;
    }
}
