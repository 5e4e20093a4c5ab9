package io.raftkv.ctl.base.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the choice of SSH's control socket path, which must be shorter than the limit of 108 bytes. */
final class SshConnectionPoolTest {
    @TempDir
    private Path home;

    private static String controlPath(Path sessionDirectory) {
        try (SshConnectionPool connections =
                SshConnectionPool.open("false", Map.of("XDG_RUNTIME_DIR", sessionDirectory.toString()))) {
            return connections.controlPath();
        }
    }

    /** ssh expands {@code %C} to 40 characters, and appends 17 more while it creates the socket. */
    private static int expandedLength(String controlPath) {
        return controlPath.length() - "%C".length() + 40 + 17;
    }

    @Test
    void shouldFitSocketPathInRuntimeDirectory() throws Exception {
        Path session = Files.createDirectory(
                Path.of(String.format("/tmp/%09d", ProcessHandle.current().pid())));
        try {
            String path = controlPath(session);

            assertThat(session.toString()).hasSameSizeAs("/run/user/1000");
            assertThat(path).startsWith(session + "/");
            assertThat(expandedLength(path)).isLessThan(108);
        } finally {
            Files.delete(session);
        }
    }

    @Test
    void shouldFallBackToTmpWhenPathIsTooLongOrWouldBeExpanded() throws Exception {
        Path tooLong = Files.createDirectory(home.resolve("a-directory-with-quite-a-long-name"));
        Path expanded = Files.createDirectory(
                Path.of("/tmp/%h" + ProcessHandle.current().pid()));
        try {
            for (Path unfit : new Path[] {tooLong, expanded}) {
                String path = controlPath(unfit);

                assertThat(path).startsWith("/tmp/raftkvctl-ssh-");
                assertThat(expandedLength(path)).isLessThan(108);
            }
        } finally {
            Files.delete(expanded);
        }
    }
}
