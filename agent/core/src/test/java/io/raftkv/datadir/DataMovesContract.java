package io.raftkv.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.OfflineException;
import io.raftkv.disk.Disk;
import io.raftkv.disk.LocalDisk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the moves with which a restore or a rebuild replaces a node's data directory and rolls back. Every data
 * directory must support them, whether or not it can be renamed. The old data consists of the files {@code before} and
 * {@code deep/.er}, and the restored data of {@code snapshots/new}. Old data is moved to {@code aside} instead of being
 * deleted.
 */
abstract class DataMovesContract {
    static final Instant NOW = Instant.parse("2026-01-09T12:30:45Z");

    private interface Moves {
        void run(MovableDataDirectory data) throws IOException;
    }

    @TempDir
    Path directory;

    Path data;
    Path aside;
    DataLocation location;
    private Closeable directorySetup;

    /** Turns the data directory into the kind under test. Closing the result reverts the change. */
    abstract Closeable prepare(Path dataDirectory) throws IOException;

    @BeforeEach
    void createDataDirectory() throws IOException {
        data = directory.resolve("node/data");
        Files.createDirectories(data.resolve("deep"));
        Files.writeString(data.resolve("before"), "x");
        Files.writeString(data.resolve("deep/.er"), "y");
        Files.writeString(data.resolve("LOCK"), "");
        directorySetup = prepare(data);
        aside = MovableDataDirectory.setAsidePath(LocalDataMover.FILES, data, NOW)
                .orElseThrow();
        location = new DataLocation(data, Optional.of(aside), "9f2c");
    }

    @AfterEach
    void revertDirectorySetup() throws IOException {
        directorySetup.close();
    }

    final MovableDataDirectory movable(Disk disk) {
        LocalFiles files = new LocalFiles(disk);
        return new MovableDataDirectory(files, LocalDataMover.of(files), location);
    }

    final MovableDataDirectory movable() {
        return movable(new LocalDisk());
    }

    final void unpack(MovableDataDirectory movable) throws IOException {
        movable.move(DataMove.BEGIN_UNPACKING);
        Path snapshots = Files.createDirectories(location.unpacking().resolve("snapshots"));
        Files.writeString(snapshots.resolve("new"), "n");
        movable.move(DataMove.END_UNPACKING);
    }

    final void restore(MovableDataDirectory movable) throws IOException {
        unpack(movable);
        movable.move(DataMove.PUT_IN_PLACE);
    }

    private static void rollBack(MovableDataDirectory movable) throws IOException {
        movable.move(DataMove.TAKE_OUT);
        movable.move(DataMove.DISCARD);
    }

    /** Returns the sorted names of all entries in the work directory, except for the data directory. */
    final List<String> workDirectoryEntries() throws IOException {
        if (!Files.exists(location.workDirectory())) {
            return List.of();
        }
        try (Stream<Path> names = Files.list(location.workDirectory())) {
            return names.filter(path -> !path.equals(data))
                    .map(path -> path.getFileName().toString())
                    .sorted()
                    .toList();
        }
    }

    final void assertOldDataInPlace(String when) throws IOException {
        assertThat(data.resolve("before")).as(when).hasContent("x");
        assertThat(data.resolve("deep/.er")).as(when).hasContent("y");
        assertThat(data.resolve("snapshots")).as(when).doesNotExist();
        assertThat(workDirectoryEntries()).as(when).isEmpty();
    }

    private void assertRestored(String when) {
        assertThat(aside.resolve("before")).as(when).hasContent("x");
        assertThat(aside.resolve("deep/.er")).as(when).hasContent("y");
        assertThat(data.resolve("before")).as(when).doesNotExist();
        assertThat(data.resolve("snapshots/new")).as(when).hasContent("n");
    }

    @Test
    void shouldLetNoOtherUserReadTheRestoredDataOrTheOldData() throws IOException {
        Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-xr-x"));

        restore(movable());

        assertThat(Files.getPosixFilePermissions(aside)).isEqualTo(PosixFilePermissions.fromString("rwxr-x---"));
        assertThat(Files.getPosixFilePermissions(data)).isEqualTo(PosixFilePermissions.fromString("rwxr-x---"));
    }

    @Test
    void shouldInstallUnpackedDataAndKeepOldData() throws IOException {
        restore(movable());
        assertRestored("at the end");
        assertThat(Files.getOwner(data.resolve("snapshots"))).isEqualTo(Files.getOwner(directory));
        assertThat(Files.getPosixFilePermissions(aside)).isEqualTo(Files.getPosixFilePermissions(data));

        movable().move(DataMove.TIDY);
        assertThat(workDirectoryEntries()).containsExactly("data.backup.20260109-123045");
        assertThat(MovableDataDirectory.setAsidePath(LocalDataMover.FILES, data, NOW))
                .as("a second path within the same second gets a suffix")
                .contains(aside.resolveSibling("data.backup.20260109-123045-2"));
    }

    @Test
    void shouldRollBackIdempotently() throws IOException {
        restore(movable());
        for (int attempt = 0; attempt < 2; attempt++) {
            rollBack(movable());
            assertOldDataInPlace("attempt " + attempt);
        }
    }

    @Test
    void shouldKeepDataWrittenAfterRestoreOnRollback() throws IOException {
        restore(movable());
        Files.createDirectory(data.resolve("raft"));
        Files.writeString(data.resolve("written-since"), "y");

        assertThat(movable().move(DataMove.TAKE_OUT)).contains(location.aborted());
        assertThat(movable().move(DataMove.TAKE_OUT))
                .as("a repeated move has no effect")
                .isEmpty();
        movable().move(DataMove.DISCARD);

        assertThat(location.aborted().resolve("written-since")).hasContent("y");
        assertThat(data.resolve("before")).hasContent("x");
    }

    @Test
    void shouldNotOverwriteDataCreatedBetweenMoves() throws IOException {
        unpack(movable());
        movable().move(DataMove.SET_ASIDE);
        Files.createDirectories(data);
        Files.writeString(data.resolve("new"), "z");

        assertThatThrownBy(() -> movable().move(DataMove.PUT_IN_PLACE))
                .isInstanceOfSatisfying(
                        OfflineException.class, e -> assertThat(e.exitCode()).isEqualTo(AgentExitCode.REFUSED));
        assertThatThrownBy(() -> movable().move(DataMove.PUT_BACK)).isInstanceOf(OfflineException.class);

        assertThat(data.resolve("new")).hasContent("z");
        assertThat(aside.resolve("before")).hasContent("x");
    }

    @Test
    void shouldRollBackWhicheverRenameFails() throws IOException {
        FailingRenames disk;
        for (int rename = 1; ; rename++) {
            disk = new FailingRenames(rename);
            if (!fails(movable(disk), this::restore)) {
                break;
            }
            movable().move(DataMove.DISCARD);
            assertOldDataInPlace("rename " + rename + " failed");
        }
        assertThat(disk.isReached()).isFalse();
        assertRestored("no rename failed");
    }

    private static boolean fails(MovableDataDirectory movable, Moves moves) {
        try {
            moves.run(movable);
            return false;
        } catch (IOException failure) {
            return true;
        }
    }

    /** Simulates a kill before each rename of a restore. A second run then resumes or rolls back the restore. */
    @Test
    void shouldResumeOrRollBackAfterKillAtAnyRename() throws IOException {
        for (boolean resumes : List.of(true, false)) {
            FailingRenames disk;
            int rename = 1;
            do {
                String when = "killed before rename " + rename;
                disk = FailingRenames.killedBefore(rename);
                rename++;
                fails(movable(disk), this::restore);
                if (resumes) {
                    if (!movable().isUnpacked()) {
                        unpack(movable());
                    }
                    if (!movable().isInstalled()) {
                        movable().move(DataMove.PUT_IN_PLACE);
                    }
                    assertThat(movable().isInstalled()).as(when).isTrue();
                    assertRestored(when);
                }
                rollBack(movable());
                assertOldDataInPlace(when);
            } while (disk.isReached());
            assertThat(rename).isGreaterThan(2);
        }
    }

    @Test
    void shouldCompleteRollbackAfterKillAtAnyRename() throws IOException {
        FailingRenames disk;
        int rename = 1;
        do {
            restore(movable());
            String when = "killed before rename " + rename;
            disk = FailingRenames.killedBefore(rename);
            rename++;
            fails(movable(disk), DataMovesContract::rollBack);
            rollBack(movable());
            assertOldDataInPlace(when);
        } while (disk.isReached());
        assertThat(rename).isGreaterThan(2);
    }

    /**
     * The agent may lack permission to create its data directory, so the move creates it. A directory that the agent
     * never used does not block a rollback.
     */
    @Test
    void shouldProvideEmptyDirectoryForRejoiningNode() throws IOException {
        movable().move(DataMove.SET_ASIDE);
        movable().move(DataMove.PROVIDE);
        assertThat(data).isDirectory();
        assertThat(Files.getPosixFilePermissions(data)).isEqualTo(Files.getPosixFilePermissions(aside));
        assertThat(movable().wasOpenedAfterSetAside()).isFalse();

        assertThat(movable().move(DataMove.KEEP)).isEmpty();
        movable().move(DataMove.PUT_BACK);
        assertOldDataInPlace("after the rollback");
    }

    @Test
    void shouldDetectThatNodeAlreadyRejoined() throws IOException {
        Files.createDirectory(data.resolve("raft"));
        assertThat(movable().wasOpenedAfterSetAside())
                .as("before the old data is set aside")
                .isFalse();
        movable().move(DataMove.SET_ASIDE);
        movable().move(DataMove.PROVIDE);
        Files.createDirectory(data.resolve("raft"));
        assertThat(movable().wasOpenedAfterSetAside()).isTrue();
    }

    @Test
    void shouldDeleteTheDataOfARemovedMember() throws IOException {
        Path removed = MovableDataDirectory.setAsidePathForRemoved(LocalDataMover.FILES, data, NOW)
                .orElseThrow();
        location = new DataLocation(data, Optional.of(removed), "9f2c");
        for (int attempt = 0; attempt < 2; attempt++) {
            movable().move(DataMove.DELETE);
            assertThat(movable().isOccupied()).isFalse();
            assertThat(removed).doesNotExist();
        }
    }
}
