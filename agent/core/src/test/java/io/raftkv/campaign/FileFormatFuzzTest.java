package io.raftkv.campaign;

import io.raftkv.audit.AuditReader;
import io.raftkv.audit.RotatingAuditWriter;
import io.raftkv.disk.SimulatedDisk;
import io.raftkv.snapshot.SnapshotInvalidException;
import io.raftkv.snapshot.SnapshotManifestCodec;
import io.raftkv.tls.IssuedCertificate;
import io.raftkv.tls.PemFiles;
import io.raftkv.tls.TestAuthority;
import io.raftkv.wal.WalScanner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fuzzes the readers of WAL segments, snapshot manifests, audit logs and PEM files. */
@Tag("seeded")
final class FileFormatFuzzTest {
    private static final Path GOLDEN = Path.of("src/test/resources/testdata");

    @TempDir
    private Path directory;

    @Test
    void shouldScanWalSegments() throws Exception {
        String name = "0000000001-0000000000000000001.wal";
        Path wal = Path.of("/wal");
        Fuzzer.of("WAL segments", 300, golden("wal-v1/" + name)).run(IOException.class, segment -> {
            SimulatedDisk disk = new SimulatedDisk(0);
            disk.createDirectories(wal);
            disk.place(wal.resolve(name), segment);
            new WalScanner(disk, wal).run();
        });
    }

    @Test
    void shouldDecodeOrRejectSnapshotManifests() throws Exception {
        Fuzzer.of("snapshot manifests", 500, golden("snapshot-v1/MANIFEST.json"))
                .run(SnapshotInvalidException.class, json -> SnapshotManifestCodec.decode(directory, json));
    }

    @Test
    void shouldReadAuditLogs() throws Exception {
        Fuzzer.of("audit logs", 100, golden("audit-v1/audit.log")).run(IOException.class, log -> {
            Files.write(directory.resolve(RotatingAuditWriter.NAME), log);
            AuditReader.newestFirst(new RotatingAuditWriter(directory, 1 << 20, 1), line -> true);
        });
    }

    @Test
    void shouldReadOrRejectPemFiles() throws Exception {
        IssuedCertificate issued = TestAuthority.named("fuzz").own();
        Path file = directory.resolve("key.pem");
        Fuzzer.of("certificates", 300, PemFiles.text(issued.certificate()))
                .run(IOException.class, pem -> PemFiles.certificates(file, pem));
        Fuzzer.of("private keys", 200, PemFiles.text(issued.key()))
                .run(IOException.class, pem -> PemFiles.privateKey(Files.write(file, pem)));
    }

    /** The key is a SEC 1 structure with the curve P-256 and the private value 1. */
    @Test
    void shouldConvertOrRejectEllipticCurveKeys() throws Exception {
        byte[] key = HexFormat.of().parseHex("30310201010420" + "00".repeat(31) + "01a00a06082a8648ce3d030107");
        Fuzzer.of("SEC 1 keys", 300, key).run(IOException.class, der -> {
            String pem = "-----BEGIN EC PRIVATE KEY-----\n"
                    + Base64.getEncoder().encodeToString(der) + "\n-----END EC PRIVATE KEY-----\n";
            PemFiles.privateKey(Files.writeString(directory.resolve("key.pem"), pem));
        });
    }

    private static byte[] golden(String name) throws IOException {
        return Files.readAllBytes(GOLDEN.resolve(name));
    }
}
