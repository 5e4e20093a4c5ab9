package io.raftkv.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.backup.BackupInvalidException.BackupUnreadableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ArchiveInputTest {
    /** Reading the start of this file fails with EIO on Linux, as reading a bad sector does. */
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

    @Test
    void shouldNameTheExpectedFormatForAnEtcdSnapshot(@TempDir Path directory) throws IOException {
        // The start of a bbolt meta page, with the magic number 0xED0CDAED in little-endian order.
        byte[] firstPage =
                Arrays.copyOf(HexFormat.of().parseHex("00000000000000000400000000000000edda0ced02000000"), 4096);
        Path snapshot = Files.write(directory.resolve("snapshot.db"), firstPage);

        assertThatThrownBy(() ->
                        new ArchiveReader(snapshot, Optional.empty(), BackupProgressListener.NONE).readFirst(null))
                .hasMessageContaining("not a RaftKV backup (a .tar.gz archive)");
    }
}
