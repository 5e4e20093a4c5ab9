package io.raftkv.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests file sizes around 8 GiB, the limit of tar's octal size field. {@link BackupGoldenTest} covers the other fields.
 */
class TarHeaderEncoderTest {
    private static final long OCTAL_MAX = (8L << 30) - 1;

    @TempDir
    Path directory;

    @Test
    void shouldEncodeLargeFileSizeForOwnReaderAndSystemTar() throws Exception {
        for (long size : new long[] {OCTAL_MAX, OCTAL_MAX + 1, 1L << 40}) {
            Path archive = directory.resolve(size + ".tar");
            writeSparse(archive, size);
            try (InputStream input = Files.newInputStream(archive)) {
                assertThat(new TarReader(archive, input).next())
                        .isEqualTo(new TarEntry("top/000012.sst", false, size, Optional.empty()));
            }
            assertThat(listed(archive)).contains(" 0/0 ", " " + size + " ", " top/000012.sst");
        }
    }

    /** Writes the archive as a sparse file, so that it needs almost no disk space. */
    private static void writeSparse(Path archive, long size) throws IOException {
        byte[] header = TarHeaderEncoder.file("top/000012.sst", size, Instant.EPOCH);
        try (FileChannel file = FileChannel.open(archive, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(header));
            long end = header.length + size + TarHeaderEncoder.paddingBytes(size);
            file.write(ByteBuffer.allocate(2 * TarHeaderEncoder.BLOCK_BYTES), end);
        }
    }

    private static String listed(Path archive) throws IOException, InterruptedException {
        Process tar = new ProcessBuilder("tar", "--numeric-owner", "-tvf", archive.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(tar.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(tar.waitFor()).as(output).isZero();
        return output;
    }
}
