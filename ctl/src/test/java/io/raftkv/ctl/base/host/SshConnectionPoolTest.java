package io.raftkv.ctl.base.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Where the sockets of shared connections are. */
final class SshConnectionPoolTest {
    @TempDir
    private Path home;

    private static String controlPath(Path sessionDirectory) {
        try (SshConnectionPool connections =
                SshConnectionPool.open("false", Map.of("XDG_RUNTIME_DIR", sessionDirectory.toString()))) {
            return connections.controlPath();
        }
    }

    /** ssh puts 40 characters in place of {@code %C}, and appends 17 more while it makes the socket. */
    private static int longest(String controlPath) {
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
            assertThat(longest(path)).isLessThan(108);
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
                assertThat(longest(path)).isLessThan(108);
            }
        } finally {
            Files.delete(expanded);
        }
    }
}
