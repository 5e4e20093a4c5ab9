package io.raftkv.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Random;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;

final class MultiMemberGzipStreamTest {
    private static final int MIB = 1 << 20;
    private static final int CHUNK_BYTES = 64 << 10;

    @Test
    void shouldCompressDataThatShrinks() throws IOException {
        assertThat(archivedBytes(0, 4 * MIB)).isLessThan(MIB / 10);
    }

    /**
     * After a sample that does not shrink, the stream stores the next 8 MiB uncompressed. The input is 1 MiB of random
     * bytes followed by zeros, so the output's size shows how much was stored.
     */
    @Test
    void shouldStoreTheDataAfterAnIncompressibleSampleAndThenCompressAgain() throws IOException {
        assertThat(archivedBytes(MIB, 20 * MIB)).isBetween(8 * MIB, 9 * MIB);
    }

    /** Compresses random bytes that are padded with zeros, checks the round trip, and returns the compressed size. */
    private static int archivedBytes(int randomBytes, int totalBytes) throws IOException {
        byte[] random = new byte[randomBytes];
        new Random(1).nextBytes(random);
        byte[] content = Arrays.copyOf(random, totalBytes);
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        try (var gzip = new PreparedBackup.MultiMemberGzipStream(archive)) {
            gzip.level(1);
            for (int offset = 0; offset < totalBytes; offset += CHUNK_BYTES) {
                gzip.write(content, offset, CHUNK_BYTES);
            }
        }
        byte[] unpacked = new GZIPInputStream(new ByteArrayInputStream(archive.toByteArray())).readAllBytes();
        assertThat(Arrays.mismatch(unpacked, content)).isEqualTo(-1);
        return archive.size();
    }
}
