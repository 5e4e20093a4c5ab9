package io.raftkv.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.backup.BackupInvalidException.BackupUnreadableException;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class ArchiveInputTest {
    /** Linux answers a read at the beginning of its own memory as it does one of a broken sector: EIO. */
    private static final Path UNREADABLE = Path.of("/proc/self/mem");

    @Test
    void shouldReportArchiveAsUnreadableOnIoError() throws IOException {
        try (ArchiveInputStream input = ArchiveInputStream.open(UNREADABLE)) {
            assertThatThrownBy(input::read)
                    .isInstanceOfSatisfying(
                            BackupUnreadableException.class,
                            e -> assertThat(e.archive()).isEqualTo(UNREADABLE))
                    .hasMessageContaining("it cannot be read beyond byte 0: ");
        }
    }
}
