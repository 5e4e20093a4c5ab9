package io.raftkv.offline;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.OfflineException;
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
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The state of a stopped node at one index, rebuilt in a temporary directory. The directory is deleted on close, and
 * also after Ctrl-C. Shares files with the snapshot by hard link if the file system allows it, and copies them
 * otherwise.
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
     * @param workDirectory where to build it
     * @throws OfflineException if the snapshot is damaged, or there is no room for a copy
     */
    static RebuiltState of(Disk disk, DataDirectoryReport reading, ReplayBase base, long index, Path workDirectory)
            throws IOException {
        if (!Files.isDirectory(workDirectory)) {
            throw new OfflineException(
                    AgentExitCode.NOT_FOUND,
                    "directory " + workDirectory + " does not exist",
                    "--work-dir with a directory that exists");
        }
        if (base.snapshot().isPresent()) {
            requireRoom(base.snapshot().get(), workDirectory);
        }
        RebuiltState state = new RebuiltState(disk, TemporaryDirectory.in(workDirectory, disk, "raftkv-offline-"));
        try {
            state.build(reading, base, index);
            return state;
        } catch (KeySpaceException e) {
            state.close();
            throw damaged(reading, e.getMessage());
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

    /**
     * Goes on along the log.
     *
     * @param upTo last entry to apply
     * @param listener hears every change on the way
     */
    void replay(DataDirectoryReport reading, long upTo, Consumer<KeyChange> listener) throws IOException {
        WalReplayer.run(disk, reading.path(), upTo, new KvStateMachine(keySpace, listener));
    }

    /** @param copy a directory that does not exist; the copy stays when this is closed */
    void copyTo(Path copy) {
        keySpace.checkpoint(copy);
    }

    /**
     * Reads and counts every key, on all processors.
     *
     * @throws OfflineException if the keys are not what the state says of itself
     */
    StateTotals verifiedTotals(DataDirectoryReport reading) throws OfflineException {
        return verifiedTotals(reading, keySpace);
    }

    /**
     * @param through this state's {@link #reader}, or a wrapper around it that also observes; used by several threads
     */
    StateTotals verifiedTotals(DataDirectoryReport reading, KeySpaceReader through) throws OfflineException {
        try {
            StateTotals totals = StateTotals.of(through);
            if (totals.matches(header())) {
                return totals;
            }
            throw damaged(
                    reading,
                    "the state at index " + header().applied().index() + " should have " + header().keyCount()
                            + " keys with hash " + header().hash().toHex() + ", but has " + totals.keyCount()
                            + " with hash " + totals.hash().toHex());
        } catch (KeySpaceException e) {
            throw damaged(reading, e.getMessage());
        }
    }

    /** With the way to all that is damaged there. */
    static OfflineException damaged(DataDirectoryReport reading, String reason) {
        return new OfflineException(
                AgentExitCode.DAMAGED,
                reason,
                "raftkv-agent offline check " + reading.path() + " to list the corruption");
    }

    private void build(DataDirectoryReport reading, ReplayBase base, long index) throws IOException {
        Optional<PublishedSnapshot> snapshot = base.snapshot();
        if (snapshot.isPresent()) {
            for (SnapshotFileEntry file : snapshot.get().manifest().files()) {
                transfer(snapshot.get().directory(), file.name());
            }
        }
        keySpace = RocksKeySpace.open(directory.path(), OPTIONS);
        if (snapshot.isPresent()) {
            Optional<String> contradiction = snapshot.get().manifest().contradiction(header());
            if (contradiction.isPresent()) {
                throw damaged(reading, snapshot.get().directory() + ": " + contradiction.get());
            }
        }
        WalReplayer.run(disk, reading.path(), index, new KvStateMachine(keySpace));
    }

    private void transfer(Path from, String name) throws IOException {
        try {
            CheckpointFiles.transfer(disk, from, directory.path(), name);
        } catch (FileSystemException notLinkable) {
            // Another file system, or a file of another user that the kernel does not let us link.
            Files.copy(from.resolve(name), directory.path().resolve(name));
        }
    }

    private static void requireRoom(PublishedSnapshot snapshot, Path workDirectory) throws IOException {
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
