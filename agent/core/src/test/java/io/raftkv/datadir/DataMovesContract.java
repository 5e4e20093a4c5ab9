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
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the data moves that every data directory must support, whether or not the directory can be renamed. */
abstract class DataMovesContract {
    static final Instant NOW = Instant.parse("2026-01-09T12:30:45Z");

    private interface Moves {
        void run(MovableDataDirectory data) throws IOException;
    }

    @TempDir
    Path directory;

    Path data;
    Path aside;
    DataLocation place;
    private Closeable directorySetup;

    /** Turns the data directory into the kind under test. Closing the result reverts the change. */
    abstract Closeable make(Path dataDirectory) throws IOException;

    @BeforeEach
    void createDataDirectory() throws IOException {
        data = directory.resolve("node/data");
        Files.createDirectories(data.resolve("deep"));
        Files.writeString(data.resolve("before"), "x");
        Files.writeString(data.resolve("deep/.er"), "y");
        Files.writeString(data.resolve("LOCK"), "");
        directorySetup = make(data);
        aside = MovableDataDirectory.setAsidePath(LocalDataMover.FILES, data, NOW)
                .orElseThrow();
        place = new DataLocation(data, Optional.of(aside), "9f2c");
    }

    @AfterEach
    void revertDirectorySetup() throws IOException {
        directorySetup.close();
    }

    final MovableDataDirectory moved(Disk disk) {
        LocalFiles files = new LocalFiles(disk);
        return new MovableDataDirectory(files, LocalDataMover.of(files), place);
    }

    final MovableDataDirectory moved() {
        return moved(new LocalDisk());
    }

    final void unpack(MovableDataDirectory moved) throws IOException {
        moved.move(DataMove.BEGIN_UNPACKING);
        Path snapshots = Files.createDirectories(place.unpacking().resolve("snapshots"));
        Files.writeString(snapshots.resolve("new"), "n");
        moved.move(DataMove.END_UNPACKING);
    }

    final void restore(MovableDataDirectory moved) throws IOException {
        unpack(moved);
        moved.move(DataMove.PUT_IN_PLACE);
    }

    private static void rollBack(MovableDataDirectory moved) throws IOException {
        moved.move(DataMove.TAKE_OUT);
        moved.move(DataMove.DISCARD);
    }

    /** Returns the sorted names of all entries in the work directory, except for the data directory. */
    final List<String> besideTheData() throws IOException {
        if (!Files.exists(place.workDirectory())) {
            return List.of();
        }
        try (Stream<Path> names = Files.list(place.workDirectory())) {
            return names.filter(path -> !path.equals(data))
                    .map(path -> path.getFileName().toString())
                    .sorted()
                    .toList();
        }
    }

    final void assertAsBefore(String when) throws IOException {
        assertThat(data.resolve("before")).as(when).hasContent("x");
        assertThat(data.resolve("deep/.er")).as(when).hasContent("y");
        assertThat(data.resolve("snapshots")).as(when).doesNotExist();
        assertThat(besideTheData()).as(when).isEmpty();
    }

    private void assertRestored(String when) {
        assertThat(aside.resolve("before")).as(when).hasContent("x");
        assertThat(aside.resolve("deep/.er")).as(when).hasContent("y");
        assertThat(data.resolve("before")).as(when).doesNotExist();
        assertThat(data.resolve("snapshots/new")).as(when).hasContent("n");
    }

    @Test
    void shouldInstallUnpackedDataAndKeepOldData() throws IOException {
        restore(moved());
        assertRestored("at the end");
        assertThat(Files.getOwner(data.resolve("snapshots"))).isEqualTo(Files.getOwner(directory));
        assertThat(Files.getPosixFilePermissions(aside)).isEqualTo(Files.getPosixFilePermissions(data));

        moved().move(DataMove.TIDY);
        assertThat(besideTheData()).containsExactly("data.backup.20260109-123045");
        assertThat(MovableDataDirectory.setAsidePath(LocalDataMover.FILES, data, NOW))
                .as("a second path within the same second gets a suffix")
                .contains(aside.resolveSibling("data.backup.20260109-123045-2"));
    }

    @Test
    void shouldRollBackIdempotently() throws IOException {
        restore(moved());
        for (int attempt = 0; attempt < 2; attempt++) {
            rollBack(moved());
            assertAsBefore("attempt " + attempt);
        }
    }

    @Test
    void shouldKeepDataWrittenAfterRestoreOnRollback() throws IOException {
        restore(moved());
        Files.createDirectory(data.resolve("raft"));
        Files.writeString(data.resolve("written-since"), "y");

        assertThat(moved().move(DataMove.TAKE_OUT)).contains(place.aborted());
        assertThat(moved().move(DataMove.TAKE_OUT))
                .as("a repeated move has no effect")
                .isEmpty();
        moved().move(DataMove.DISCARD);

        assertThat(place.aborted().resolve("written-since")).hasContent("y");
        assertThat(data.resolve("before")).hasContent("x");
    }

    @Test
    void shouldNotOverwriteDataCreatedBetweenMoves() throws IOException {
        unpack(moved());
        moved().move(DataMove.SET_ASIDE);
        Files.createDirectories(data);
        Files.writeString(data.resolve("new"), "z");

        assertThatThrownBy(() -> moved().move(DataMove.PUT_IN_PLACE))
                .isInstanceOfSatisfying(
                        OfflineException.class, e -> assertThat(e.exitCode()).isEqualTo(AgentExitCode.REFUSED));
        assertThatThrownBy(() -> moved().move(DataMove.PUT_BACK)).isInstanceOf(OfflineException.class);

        assertThat(data.resolve("new")).hasContent("z");
        assertThat(aside.resolve("before")).hasContent("x");
    }

    @Test
    void shouldRollBackWhicheverRenameFails() throws IOException {
        FailingRenames disk;
        for (int rename = 1; ; rename++) {
            disk = new FailingRenames(rename);
            if (!fails(moved(disk), this::restore)) {
                break;
            }
            moved().move(DataMove.DISCARD);
            assertAsBefore("rename " + rename + " failed");
        }
        assertThat(disk.isReached()).isFalse();
        assertRestored("no rename failed");
    }

    private static boolean fails(MovableDataDirectory moved, Moves moves) {
        try {
            moves.run(moved);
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
                fails(moved(disk), this::restore);
                if (resumes) {
                    if (!moved().isUnpacked()) {
                        unpack(moved());
                    }
                    if (!moved().isInstalled()) {
                        moved().move(DataMove.PUT_IN_PLACE);
                    }
                    assertThat(moved().isInstalled()).as(when).isTrue();
                    assertRestored(when);
                }
                rollBack(moved());
                assertAsBefore(when);
            } while (disk.isReached());
            assertThat(rename).isGreaterThan(2);
        }
    }

    @Test
    void shouldCompleteRollbackAfterKillAtAnyRename() throws IOException {
        FailingRenames disk;
        int rename = 1;
        do {
            restore(moved());
            String when = "killed before rename " + rename;
            disk = FailingRenames.killedBefore(rename);
            rename++;
            fails(moved(disk), DataMovesContract::rollBack);
            rollBack(moved());
            assertAsBefore(when);
        } while (disk.isReached());
        assertThat(rename).isGreaterThan(2);
    }

    /**
     * The agent may lack permission to create its data directory, so the move creates it. A directory that the agent
     * never used does not block a rollback.
     */
    @Test
    void shouldProvideEmptyDirectoryForRejoiningNode() throws IOException {
        moved().move(DataMove.SET_ASIDE);
        moved().move(DataMove.PROVIDE);
        assertThat(data).isDirectory();
        assertThat(Files.getPosixFilePermissions(data)).isEqualTo(Files.getPosixFilePermissions(aside));
        assertThat(moved().wasOpenedAfterSetAside()).isFalse();

        assertThat(moved().move(DataMove.KEEP)).isEmpty();
        moved().move(DataMove.PUT_BACK);
        assertAsBefore("after the rollback");
    }

    @Test
    void shouldDetectThatNodeAlreadyRejoined() throws IOException {
        Files.createDirectory(data.resolve("raft"));
        assertThat(moved().wasOpenedAfterSetAside())
                .as("before the old data is set aside")
                .isFalse();
        moved().move(DataMove.SET_ASIDE);
        moved().move(DataMove.PROVIDE);
        Files.createDirectory(data.resolve("raft"));
        assertThat(moved().wasOpenedAfterSetAside()).isTrue();
    }

    @Test
    void shouldDeleteTheDataOfARemovedMember() throws IOException {
        Path removed = MovableDataDirectory.setAsidePathForRemoved(LocalDataMover.FILES, data, NOW)
                .orElseThrow();
        place = new DataLocation(data, Optional.of(removed), "9f2c");
        for (int attempt = 0; attempt < 2; attempt++) {
            moved().move(DataMove.DELETE);
            assertThat(moved().isOccupied()).isFalse();
            assertThat(removed).doesNotExist();
        }
    }
}
