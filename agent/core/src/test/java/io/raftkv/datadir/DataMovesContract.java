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

/** What holds for every data directory, whether it can be renamed or not. */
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
    private Closeable kind;

    /** Makes the data directory one of the kind that this is about, until that is closed. */
    abstract Closeable make(Path dataDirectory) throws IOException;

    @BeforeEach
    void makeData() throws IOException {
        data = directory.resolve("node/data");
        Files.createDirectories(data.resolve("deep"));
        Files.writeString(data.resolve("before"), "x");
        Files.writeString(data.resolve("deep/.er"), "y");
        Files.writeString(data.resolve("LOCK"), "");
        kind = make(data);
        aside = MovableDataDirectory.setAsidePath(LocalDataMover.FILES, data, NOW)
                .orElseThrow();
        place = new DataLocation(data, Optional.of(aside), "9f2c");
    }

    @AfterEach
    void unmake() throws IOException {
        kind.close();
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

    private static void takeBack(MovableDataDirectory moved) throws IOException {
        moved.move(DataMove.TAKE_OUT);
        moved.move(DataMove.DISCARD);
    }

    /** All that an operation has made where it does not show. */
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
                .as("in the same second")
                .contains(aside.resolveSibling("data.backup.20260109-123045-2"));
    }

    @Test
    void shouldRollBackIdempotently() throws IOException {
        restore(moved());
        for (int time = 0; time < 2; time++) {
            takeBack(moved());
            assertAsBefore("time " + time);
        }
    }

    @Test
    void shouldKeepDataWrittenAfterRestoreOnRollback() throws IOException {
        restore(moved());
        Files.createDirectory(data.resolve("raft"));
        Files.writeString(data.resolve("written-since"), "y");

        assertThat(moved().move(DataMove.TAKE_OUT)).contains(place.aborted());
        assertThat(moved().move(DataMove.TAKE_OUT)).as("again").isEmpty();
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

    /** Before each of its renames; then somebody else goes on, or takes it back. */
    @Test
    void shouldResumeOrRollBackAfterKillAtAnyRename() throws IOException {
        for (boolean goesOn : List.of(true, false)) {
            FailingRenames disk;
            int rename = 1;
            do {
                String when = "killed before rename " + rename;
                disk = FailingRenames.killedBefore(rename);
                rename++;
                fails(moved(disk), this::restore);
                if (goesOn) {
                    if (!moved().isUnpacked()) {
                        unpack(moved());
                    }
                    if (!moved().isInstalled()) {
                        moved().move(DataMove.PUT_IN_PLACE);
                    }
                    assertThat(moved().isInstalled()).as(when).isTrue();
                    assertRestored(when);
                }
                takeBack(moved());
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
            fails(moved(disk), DataMovesContract::takeBack);
            takeBack(moved());
            assertAsBefore(when);
        } while (disk.isReached());
        assertThat(rename).isGreaterThan(2);
    }

    /** Its agent may not be allowed to create a directory there; and one that it never used is in nobody's way. */
    @Test
    void shouldProvideEmptyDirectoryForRejoiningNode() throws IOException {
        moved().move(DataMove.SET_ASIDE);
        moved().move(DataMove.PROVIDE);
        assertThat(data).isDirectory();
        assertThat(Files.getPosixFilePermissions(data)).isEqualTo(Files.getPosixFilePermissions(aside));
        assertThat(moved().wasOpenedAfterSetAside()).isFalse();

        assertThat(moved().move(DataMove.KEEP)).isEmpty();
        moved().move(DataMove.PUT_BACK);
        assertAsBefore("taken back");
    }

    @Test
    void shouldDetectThatNodeAlreadyRejoined() throws IOException {
        Files.createDirectory(data.resolve("raft"));
        assertThat(moved().wasOpenedAfterSetAside()).as("with its old data").isFalse();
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
        for (int time = 0; time < 2; time++) {
            moved().move(DataMove.DELETE);
            assertThat(moved().isOccupied()).isFalse();
            assertThat(removed).doesNotExist();
        }
    }
}
