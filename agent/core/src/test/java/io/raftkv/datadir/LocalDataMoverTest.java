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

/** A data directory among others, which is renamed. {@link MountedDirectoryIT} has those that cannot be. */
final class LocalDataMoverTest extends DataMovesContract {
    @Override
    Closeable make(Path dataDirectory) {
        return () -> {};
    }

    private void assertFailure(int rename, AgentExitCode code) {
        assertThatThrownBy(() -> restore(moved(new FailingRenames(rename))))
                .isInstanceOfSatisfying(
                        OfflineException.class, e -> assertThat(e.exitCode()).isEqualTo(code));
    }

    @Test
    void shouldDistinguishUnchangedFromRolledBack() throws IOException {
        assertThatThrownBy(() -> restore(moved(new FailingRenames(1)))).isInstanceOf(IOException.class);
        moved().move(DataMove.DISCARD);
        assertAsBefore("it could not unpack");
        assertFailure(2, AgentExitCode.REFUSED);
        moved().move(DataMove.DISCARD);
        assertFailure(3, AgentExitCode.ROLLED_BACK);
    }

    /** The new data would lie beside the link, and not on the disk that it leads to. */
    @Test
    void shouldNotReplaceALink() throws IOException {
        Path link = Files.createSymbolicLink(directory.resolve("link"), data);
        assertThatThrownBy(() -> MovableDataDirectory.setAsidePath(LocalDataMover.FILES, link, NOW))
                .hasMessageContaining("is a link to " + data.toRealPath());
    }

    @Test
    void shouldRestoreIntoMissingDirectory() throws IOException {
        place = new DataLocation(directory.resolve("deep").resolve("fresh"), Optional.empty(), "9f2c");
        restore(moved());
        assertThat(place.data().resolve("snapshots/new")).exists();
    }

    /** The lock is one as the agent's, held by this process. */
    @Test
    void shouldNotMoveDataLockedByAgent() throws IOException {
        try (FileChannel agent = FileChannel.open(data.resolve("LOCK"), StandardOpenOption.WRITE)) {
            agent.lock();
            for (DataMove move :
                    new DataMove[] {DataMove.REQUIRE_UNUSED, DataMove.SET_ASIDE, DataMove.PUT_BACK, DataMove.DELETE}) {
                assertThatThrownBy(() -> moved().move(move))
                        .as(move.name())
                        .isInstanceOfSatisfying(
                                OfflineException.class,
                                e -> assertThat(e.exitCode()).isEqualTo(AgentExitCode.IN_USE));
            }
        }
        assertAsBefore("an agent used it");
    }

    @Test
    void shouldRefuseToDeleteDataOfReturningMember() {
        assertThatThrownBy(() -> moved().move(DataMove.DELETE))
                .as("of a member that comes back")
                .isInstanceOf(IllegalArgumentException.class);
        assertThat(aside.resolve("before")).hasContent("x");
    }
}
