package io.raftkv.datadir;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class MountPointsTest {
    /**
     * In the mountinfo format of proc(5), the mount point is the fifth field, and special characters are octal escapes.
     */
    @Test
    void shouldParseMountPoints() {
        MountPoints mounts = MountPoints.parse("""
                36 35 98:0 /mnt1 /var/lib/raftkv rw,noatime master:1 - ext3 /dev/root rw,errors=continue
                37 35 98:0 / /srv/two\\040words\\134 rw - ext3 /dev/root rw
                """);

        assertThat(mounts.contains(Path.of("/var/lib/raftkv"))).isTrue();
        assertThat(mounts.contains(Path.of("/srv/two words\\"))).isTrue();
        assertThat(mounts.contains(Path.of("/var/lib"))).isFalse();
        assertThat(mounts.contains(Path.of("/mnt1"))).isFalse();
    }
}
