package io.raftkv.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.backup.ArchiveReader.ReadAheadInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.zip.ZipException;
import org.junit.jupiter.api.Test;

/** Tests that {@link ReadAheadInputStream} returns the same bytes as its source and fails at the same offset. */
class ReadAheadTest {
    private static final int BYTES = 3_000_001;

    private final byte[] content = new byte[BYTES];

    ReadAheadTest() {
        new Random(5).nextBytes(content);
    }

    @Test
    void shouldReturnAllBytesInOrder() throws IOException {
        try (InputStream input = new ReadAheadInputStream(new ByteArrayInputStream(content))) {
            assertThat(input.read()).isEqualTo(content[0] & 0xff);
            byte[] rest = input.readAllBytes();
            assertThat(rest).hasSize(BYTES - 1).endsWith(content[BYTES - 2], content[BYTES - 1]);
            assertThat(rest).isEqualTo(java.util.Arrays.copyOfRange(content, 1, BYTES));
            assertThat(input.read()).isEqualTo(-1);
        }
    }

    @Test
    void shouldFailWhereTheSourceFailsAndNotBefore() throws IOException {
        InputStream failing = new InputStream() {
            @Override
            public int read() throws IOException {
                throw new ZipException("damaged");
            }
        };
        InputStream source = new SequenceInputStream(new ByteArrayInputStream(content), failing);
        try (InputStream input = new ReadAheadInputStream(source)) {
            assertThat(input.readNBytes(BYTES)).isEqualTo(content);
            for (int attempt = 0; attempt < 2; attempt++) {
                assertThatThrownBy(input::read).isInstanceOf(ZipException.class).hasMessage("damaged");
            }
        }
    }

    /** Closing the stream early stops the read-ahead thread without reading the rest of the source. */
    @Test
    void shouldStopReadingOnceItIsClosed() throws Exception {
        CountDownLatch closed = new CountDownLatch(1);
        Thread[] reader = new Thread[1];
        InputStream endless = new InputStream() {
            @Override
            public int read() {
                reader[0] = Thread.currentThread();
                return 1;
            }

            @Override
            public void close() {
                closed.countDown();
            }
        };
        try (InputStream input = new ReadAheadInputStream(endless)) {
            assertThat(input.read()).isEqualTo(1);
        }
        closed.await();
        assertThat(reader[0].isAlive()).isFalse();
    }
}
