package io.raftkv.ctl.base.context;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HomeDirectoryLocatorTest {
    @Test
    void shouldGiveAUserWithoutAnAccountAPrivateTemporaryDirectory(@TempDir Path temporary) throws Exception {
        Path home = HomeDirectoryLocator.of(Map.of("TMPDIR", temporary.toString()), Path.of("?"));

        assertThat(home).hasParent(temporary);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(home)))
                .isEqualTo("rwx------");
    }

    @Test
    void shouldNotUseTheWorkingDirectoryWhenHomeIsEmpty() {
        assertThat(StateDirectoryLocator.of(Map.of("HOME", ""))).isAbsolute();
    }
}
