package io.raftkv.backup;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.raftkv.campaign.Fuzzer;
import io.raftkv.disk.LocalDisk;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fuzzes each layer of a backup archive. */
@Tag("seeded")
final class ArchiveFuzzTest {
    private static final Path GOLDEN = Path.of("src/test/resources/testdata/backup-v2/alone.tar.gz");
    private static final int CHECKSUM_OFFSET = 148;

    @TempDir
    private Path directory;

    @Test
    void shouldVerifyOrRejectArchives() throws Exception {
        Fuzzer.of("archives", 60, Files.readAllBytes(GOLDEN))
                .run(
                        BackupInvalidException.class,
                        archive -> new BackupVerifier(new LocalDisk())
                                .verify(
                                        Files.write(directory.resolve("b.tar.gz"), archive),
                                        BackupProgressListener.NONE));
    }

    @Test
    void shouldReadOrRejectTarHeaders() throws Exception {
        Fuzzer.of(
                        "tar headers",
                        1000,
                        TarHeaderEncoder.file("a/b", 1, Instant.EPOCH),
                        TarHeaderEncoder.directory("a", Instant.EPOCH))
                .run(IOException.class, header -> readTar(withChecksum(header)));
    }

    @Test
    void shouldReadOrRejectPaxHeaders() throws Exception {
        Fuzzer.of("pax headers", 1000, "12 path=a/b\n10 size=1\n").run(IOException.class, records -> {
            ByteArrayOutputStream tar = new ByteArrayOutputStream();
            tar.write(TarBytes.header(new TarBytes.Entry("pax", 'x', records.length, records)));
            tar.write(records);
            tar.write(new byte[TarHeaderEncoder.paddingBytes(records.length)]);
            tar.write(TarHeaderEncoder.file("a", 1, Instant.EPOCH));
            readTar(tar.toByteArray());
        });
    }

    @Test
    void shouldDecodeOrRejectManifests() throws Exception {
        BackupManifest manifest =
                new BackupVerifier(new LocalDisk()).manifestOf(GOLDEN).orElseThrow();
        Fuzzer.of("backup manifests", 500, BackupManifestCodec.encode(manifest))
                .run(BackupInvalidException.class, json -> BackupManifestCodec.decode(GOLDEN, json));
    }

    @Test
    void shouldDecryptOrRejectArchives() throws Exception {
        BackupKey key = BackupKey.generate();
        ByteArrayOutputStream encrypted = new ByteArrayOutputStream();
        EncryptingOutputStream encrypting = new EncryptingOutputStream(encrypted, key);
        encrypting.write(new byte[20]);
        encrypting.finish();
        Fuzzer.of("encrypted archives", 200, encrypted.toByteArray()).run(IOException.class, archive -> {
            try (InputStream plain = DecryptingInputStream.openPlaintext(
                    Files.write(directory.resolve("b"), archive), Optional.of(key))) {
                plain.readAllBytes();
            }
        });
    }

    /** Repairs the checksum, which would otherwise hide every other field from the reader. */
    private static byte[] withChecksum(byte[] header) {
        byte[] block = Arrays.copyOf(header, TarHeaderEncoder.BLOCK_BYTES);
        ByteBuffer.wrap(block)
                .put(
                        CHECKSUM_OFFSET,
                        "%06o\0 ".formatted(TarHeaderEncoder.checksum(block)).getBytes(US_ASCII));
        return block;
    }

    /** Reads the headers, followed by enough zeros for a small file and the end-of-archive marker. */
    private static void readTar(byte[] headers) throws IOException {
        byte[] tar = Arrays.copyOf(headers, headers.length + 3 * TarHeaderEncoder.BLOCK_BYTES);
        TarReader reader = new TarReader(GOLDEN, new ByteArrayInputStream(tar));
        while (reader.next() != null) {
            reader.read(new byte[1]);
        }
    }
}
