package io.raftkv.offline;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.OfflineException;
import io.raftkv.command.Lineage;
import io.raftkv.command.StateHeader;
import io.raftkv.disk.Disk;
import io.raftkv.disk.TemporaryDirectory;
import io.raftkv.node.bootstrap.DataDirectoryReport;
import io.raftkv.rocks.CheckpointFiles;
import io.raftkv.rocks.RocksKeySpace;
import io.raftkv.rocks.RocksOptions;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotFileEntry;
import io.raftkv.statemachine.KeyChange;
import io.raftkv.statemachine.KeySpaceException;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.KvStateMachine;
import io.raftkv.statemachine.StateTotals;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * A stopped node's state at one index, rebuilt in a temporary directory that is deleted on close or Ctrl-C. Snapshot
 * files are hard-linked if the file system allows it, and copied otherwise.
 */
final class RebuiltState implements AutoCloseable {
    static final RocksOptions OPTIONS = RocksOptions.ofBudget(64 << 20).withoutCachedScans();

    private final Disk disk;
    private final TemporaryDirectory directory;
    private RocksKeySpace keySpace;

    private RebuiltState(Disk disk, TemporaryDirectory directory) {
        this.disk = disk;
        this.directory = directory;
    }

    /**
     * @param workDirectory the directory in which to rebuild the state
     * @throws OfflineException if the snapshot is corrupt, or there is too little disk space for a copy
     */
    static RebuiltState of(Disk disk, DataDirectoryReport report, ReplayBase base, long index, Path workDirectory)
            throws IOException {
        if (!Files.isDirectory(workDirectory)) {
            throw new OfflineException(
                    AgentExitCode.NOT_FOUND,
                    "directory " + workDirectory + " does not exist",
                    "--work-dir with a directory that exists");
        }
        if (base.snapshot().isPresent()) {
            requireDiskSpace(base.snapshot().get(), workDirectory);
        }
        RebuiltState state =
                new RebuiltState(disk, TemporaryDirectory.createIn(workDirectory, disk, "raftkv-offline-"));
        try {
            state.build(report, base, index);
            return state;
        } catch (KeySpaceException e) {
            state.close();
            throw corruptionError(report, e.getMessage());
        } catch (IOException | RuntimeException e) {
            state.close();
            throw e;
        }
    }

    KeySpaceReader reader() {
        return keySpace;
    }

    StateHeader header() {
        return keySpace.header();
    }

    Lineage lineage() {
        return KvStateMachine.lineage(keySpace);
    }

    /**
     * Applies further log entries.
     *
     * @param upTo the last entry to apply
     * @param listener receives every applied change
     */
    void replay(DataDirectoryReport report, long upTo, Consumer<KeyChange> listener) throws IOException {
        WalReplayer.run(disk, report.path(), upTo, new KvStateMachine(keySpace, listener));
    }

    /** Applies the log up to the last of the indexes in one pass, and returns the state hash at each of them. */
    Map<Long, String> replayThrough(DataDirectoryReport report, NavigableSet<Long> indexes, LongConsumer progress)
            throws IOException {
        return WalReplayer.hashesAt(disk, report.path(), indexes, new KvStateMachine(keySpace), progress);
    }

    /** @param copy a directory that does not exist yet; the copy remains after this state is closed */
    void copyTo(Path copy) {
        keySpace.checkpoint(copy);
    }

    /**
     * Reads and counts every key, using all CPUs.
     *
     * @throws OfflineException if the keys do not match the state's header
     */
    StateTotals verifyTotals(DataDirectoryReport report) throws OfflineException {
        return verifyTotals(report, keySpace);
    }

    /** @param scanReader this state's {@link #reader}, or an observing wrapper around it; used by several threads */
    StateTotals verifyTotals(DataDirectoryReport report, KeySpaceReader scanReader) throws OfflineException {
        try {
            StateTotals totals = StateTotals.of(scanReader);
            if (totals.matches(header())) {
                return totals;
            }
            throw corruptionError(
                    report,
                    "the state at index " + header().applied().index() + " should have " + header().keyCount()
                            + " keys with hash " + header().hash().toHex() + ", but has " + totals.keyCount()
                            + " with hash " + totals.hash().toHex());
        } catch (KeySpaceException e) {
            throw corruptionError(report, e.getMessage());
        }
    }

    /** Creates a corruption error whose remedy is to run {@code offline check}. */
    static OfflineException corruptionError(DataDirectoryReport report, String reason) {
        return new OfflineException(
                AgentExitCode.DAMAGED,
                reason,
                command("raftkv-agent offline check %s to list the corruption", report.path()));
    }

    private void build(DataDirectoryReport report, ReplayBase base, long index) throws IOException {
        Optional<PublishedSnapshot> snapshot = base.snapshot();
        if (snapshot.isPresent()) {
            for (SnapshotFileEntry file : snapshot.get().manifest().files()) {
                linkOrCopy(snapshot.get().directory(), file.name());
            }
        }
        keySpace = RocksKeySpace.open(directory.path(), OPTIONS);
        if (snapshot.isPresent()) {
            Optional<String> mismatch = snapshot.get().manifest().findMismatch(header());
            if (mismatch.isPresent()) {
                throw corruptionError(report, snapshot.get().directory() + ": " + mismatch.get());
            }
        }
        WalReplayer.run(disk, report.path(), index, new KvStateMachine(keySpace));
    }

    private void linkOrCopy(Path from, String name) throws IOException {
        try {
            CheckpointFiles.transfer(disk, from, directory.path(), name);
        } catch (FileSystemException notLinkable) {
            // Another file system, or a file of another user that the kernel does not let us link.
            Files.copy(from.resolve(name), directory.path().resolve(name));
        }
    }

    private static void requireDiskSpace(PublishedSnapshot snapshot, Path workDirectory) throws IOException {
        boolean shared = Files.getFileStore(snapshot.directory()).equals(Files.getFileStore(workDirectory));
        long usable = Files.getFileStore(workDirectory).getUsableSpace();
        if (!shared && usable < snapshot.manifest().sizeBytes()) {
            throw new OfflineException(
                    AgentExitCode.REFUSED,
                    "the snapshot has " + snapshot.manifest().sizeBytes() + " bytes, but " + workDirectory
                            + " has only " + usable + " free",
                    "--work-dir with a directory on the same file system as the data; nothing is copied there");
        }
    }

    @Override
    public void close() throws IOException {
        if (keySpace != null) {
            keySpace.close();
        }
        directory.close();
    }
}
