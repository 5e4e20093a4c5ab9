package io.raftkv.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.OfflineException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Runs the contract on an ordinary directory, which can be renamed. {@link MountedDirectoryIT} covers mount points. */
final class LocalDataMoverTest extends DataMovesContract {
    @Override
    Closeable prepare(Path dataDirectory) {
        return () -> {};
    }

    private void assertFailure(int rename, AgentExitCode code) {
        assertThatThrownBy(() -> restore(movable(new FailingRenames(rename))))
                .isInstanceOfSatisfying(
                        OfflineException.class, e -> assertThat(e.exitCode()).isEqualTo(code));
    }

    /** A restore's three renames finish the unpacking, set the old data aside, and install the new data. */
    @Test
    void shouldDistinguishUnchangedFromRolledBack() throws IOException {
        assertThatThrownBy(() -> restore(movable(new FailingRenames(1)))).isInstanceOf(IOException.class);
        movable().move(DataMove.DISCARD);
        assertOldDataInPlace("it could not unpack");
        assertFailure(2, AgentExitCode.REFUSED);
        movable().move(DataMove.DISCARD);
        assertFailure(3, AgentExitCode.ROLLED_BACK);
    }

    /** The restored data would end up next to the link, instead of on the disk that the link points to. */
    @Test
    void shouldNotReplaceALink() throws IOException {
        Path link = Files.createSymbolicLink(directory.resolve("link"), data);
        assertThatThrownBy(() -> MovableDataDirectory.setAsidePath(LocalDataMover.FILES, link, NOW))
                .hasMessageContaining("is a link to " + data.toRealPath());
    }

    @Test
    void shouldRestoreIntoMissingDirectory() throws IOException {
        location = new DataLocation(directory.resolve("deep").resolve("fresh"), Optional.empty(), "9f2c");
        restore(movable());
        assertThat(location.data().resolve("snapshots/new")).exists();
    }

    /** This process takes the same file lock that a running agent holds. */
    @Test
    void shouldNotMoveDataLockedByAgent() throws IOException {
        try (FileChannel agent = FileChannel.open(data.resolve("LOCK"), StandardOpenOption.WRITE)) {
            agent.lock();
            for (DataMove move :
                    new DataMove[] {DataMove.REQUIRE_UNUSED, DataMove.SET_ASIDE, DataMove.PUT_BACK, DataMove.DELETE}) {
                assertThatThrownBy(() -> movable().move(move))
                        .as(move.name())
                        .isInstanceOfSatisfying(
                                OfflineException.class,
                                e -> assertThat(e.exitCode()).isEqualTo(AgentExitCode.IN_USE));
            }
        }
        assertOldDataInPlace("an agent used it");
    }

    /**
     * Only data that was set aside under a removed member's name may be deleted, and this location has a backup's name.
     */
    @Test
    void shouldRefuseToDeleteDataOfReturningMember() {
        assertThatThrownBy(() -> movable().move(DataMove.DELETE)).isInstanceOf(IllegalArgumentException.class);
        assertThat(aside.resolve("before")).hasContent("x");
    }
}
