package io.raftkv.node.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a starting node keeps other users out of data that already exists. */
final class DataPermissionsTest {
    @TempDir
    private Path parent;

    @ParameterizedTest
    @CsvSource({"755, 700", "775, 700", "711, 700", "750, 750", "2770, 2770"})
    void shouldRestrictADirectoryOnlyIfAllUsersHaveAccess(String before, String after) throws Exception {
        Path data = directory("data", before);

        start(Files.createSymbolicLink(parent.resolve("link"), data));

        assertThat(mode(data)).isEqualTo(after);
    }

    @Test
    void shouldRestrictSetAsideDataButNoOtherSibling() throws Exception {
        Path removed = directory("data.removed.20270101-030000", "755");
        Path unrelated = directory("data.old", "755");

        start(parent.resolve("data"));

        assertThat(mode(removed)).isEqualTo("700");
        assertThat(mode(unrelated)).isEqualTo("755");
    }

    /** The container image's volume has this mode, so that the agent can run under any user ID. */
    @Test
    void shouldRestrictTheEntriesOfASharedVolumeInsteadOfItsRoot() throws Exception {
        Path volume = directory("data", "1777");
        Path snapshots = directory("data/snapshots", "755");
        Path segment = withMode(Files.createFile(volume.resolve("1.wal")), "644");
        Path outside = directory("outside", "755");
        Files.createSymbolicLink(volume.resolve("link"), outside);

        start(volume);

        assertThat(mode(volume)).isEqualTo("1777");
        assertThat(mode(snapshots)).isEqualTo("700");
        assertThat(mode(segment)).isEqualTo("600");
        assertThat(mode(outside)).isEqualTo("755");
    }

    private static void start(Path data) throws Exception {
        StartEnvironment.SYSTEM.lock(data).close();
    }

    private Path directory(String name, String mode) throws IOException {
        return withMode(Files.createDirectory(parent.resolve(name)), mode);
    }

    private static Path withMode(Path path, String mode) throws IOException {
        return Files.setAttribute(path, "unix:mode", Integer.parseInt(mode, 8));
    }

    private static String mode(Path path) throws IOException {
        return Integer.toOctalString((int) Files.getAttribute(path, "unix:mode") & 07777);
    }
}
