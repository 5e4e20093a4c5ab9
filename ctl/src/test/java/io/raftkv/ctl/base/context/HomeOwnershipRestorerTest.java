package io.raftkv.ctl.base.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.CtlRun;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HomeOwnershipRestorerTest {
    @TempDir
    private Path home;

    /**
     * Simulates {@code sudo --preserve-env=HOME}. If the test does not run as root, the user already owns all created
     * files.
     */
    @Test
    void shouldLeaveNoRootOwnedFilesInUserHome() throws Exception {
        CtlRun.with(home).run("context", "add", "prod", "--endpoints", "http://127.0.0.1:1");
        if (System.getProperty("user.name").equals("root")) {
            Files.setAttribute(home, "unix:uid", 12345);
        }

        CtlRun.with(home).run("context", "add", "test", "--endpoints", "http://127.0.0.1:1");

        Object owner = Files.getAttribute(home, "unix:uid");
        try (Stream<Path> files = Files.walk(home)) {
            assertThat(files)
                    .hasSizeGreaterThan(3)
                    .allSatisfy(file -> assertThat(Files.getAttribute(file, "unix:uid", LinkOption.NOFOLLOW_LINKS))
                            .as(file.toString())
                            .isEqualTo(owner));
        }
    }
}
