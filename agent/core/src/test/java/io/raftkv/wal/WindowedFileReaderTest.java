package io.raftkv.wal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class WindowedFileReaderTest {
    private static final Path FILE = SmallLog.DIRECTORY.resolve("file");
    private static final int FILE_BYTES = 1_000_000;

    private final byte[] content = new byte[FILE_BYTES];
    private final MonitoredDisk disk;
    private final WindowedFileReader reader;

    WindowedFileReaderTest() throws IOException {
        new Random(1).nextBytes(content);
        disk = new MonitoredDisk(SmallLog.diskOf(Map.of(FILE, content)));
        reader = new WindowedFileReader(disk.openForReading(FILE));
    }

    @Test
    void shouldReadEachByteOnceInASequentialScan() throws IOException {
        for (int offset = 0; offset < FILE_BYTES; offset += 4096) {
            assertReads(offset, 40);
            assertReads(offset, 4096);
        }

        assertThat(disk.readBytes()).isEqualTo(FILE_BYTES);
    }

    @Test
    void shouldHoldALargeBufferOnlyForALargeRecord() throws IOException {
        assertReads(500_000, 40);
        int usualBytes = reader.heldBytes();
        assertThat(usualBytes).isLessThan(FILE_BYTES / 2);

        assertReads(0, 600_000);
        assertThat(reader.heldBytes()).isGreaterThanOrEqualTo(600_000);
        assertReads(400_000, 600_000);

        assertReads(0, usualBytes);
        assertThat(reader.heldBytes()).isEqualTo(usualBytes);

        assertReads(FILE_BYTES - 10, 600_000);
        assertThat(reader.heldBytes()).isEqualTo(usualBytes);
    }

    private void assertReads(int offset, int length) throws IOException {
        assertThat(reader.read(offset, length))
                .isEqualTo(ByteBuffer.wrap(content, offset, Math.min(length, FILE_BYTES - offset)));
    }
}
