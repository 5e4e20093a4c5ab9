package io.raftkv.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.OfflineException;
import io.raftkv.disk.Mount;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/**
 * Runs the contract on a data directory that is a mount point, as {@code /var/lib/raftkv} often is, and that therefore
 * cannot be renamed. Requires root.
 */
final class MountedDirectoryIT extends DataMovesContract {
    private Mount mount;

    @Override
    Closeable prepare(Path dataDirectory) {
        mount = Mount.of(dataDirectory);
        return () -> mount.close();
    }

    @Test
    void shouldKeepTheOldDataOnItsOwnFileSystem() throws IOException {
        Files.createDirectory(data.resolve("lost+found"));
        restore(movable());
        assertThat(aside).isEqualTo(data.resolve("set-aside/data.backup.20260109-123045"));
        assertThat(data.resolve("lost+found")).as("belongs to the file system").exists();
        assertThat(data.resolve("LOCK")).as("keeps agents out during the move").exists();
        assertThat(aside.resolve("lost+found")).doesNotExist();
        assertThat(data.resolve("set-aside/moving")).doesNotExist();
    }

    @Test
    void shouldSetAsideAnEmptyVolume() throws IOException {
        Files.delete(data.resolve("deep/.er"));
        Files.delete(data.resolve("deep"));
        Files.delete(data.resolve("before"));
        movable().move(DataMove.SET_ASIDE);
        assertThat(movable().isSetAside()).isTrue();
        assertThat(aside).isEmptyDirectory();
        movable().move(DataMove.PUT_BACK);
        assertThat(workDirectoryEntries()).isEmpty();
    }

    /** If the volume is not mounted after a reboot, the path refers to another file system. */
    @Test
    void shouldNotContinueWhileVolumeIsUnmounted() throws IOException {
        unpack(movable());
        mount.close();
        try {
            assertThatThrownBy(() -> movable().move(DataMove.PUT_IN_PLACE))
                    .hasMessageContaining(data + " was a separate file system")
                    .isInstanceOfSatisfying(
                            OfflineException.class,
                            e -> assertThat(e.exitCode()).isEqualTo(AgentExitCode.REFUSED));
        } finally {
            mount = Mount.of(data);
        }
        movable().move(DataMove.PUT_IN_PLACE);
        assertThat(aside.resolve("before")).hasContent("x");
    }
}
