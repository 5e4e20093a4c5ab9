package io.raftkv.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.disk.Disk;
import io.raftkv.disk.FsyncFailedException;
import io.raftkv.disk.LocalDisk;
import io.raftkv.disk.SimulatedDisk;
import io.raftkv.main.Agent.MetricsWalListener;
import io.raftkv.metrics.Metrics;
import io.raftkv.node.WalCounters;
import io.raftkv.wal.Wal;
import io.raftkv.wal.Wal.WalClosedException;
import io.raftkv.wal.WalCorruptException;
import io.raftkv.wal.WalEntry;
import io.raftkv.wal.WalEntryType;
import io.raftkv.wal.WalOptions;
import io.raftkv.wal.WalRecovery;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the WAL's compactions and errors appear in the Prometheus metrics. */
class MetricsWalListenerTest {
    private static final int SEGMENT_BYTES = 4096;

    private final Metrics metrics = Metrics.create();
    private final MetricsWalListener listener = new MetricsWalListener(new WalCounters(), metrics.wal());

    @Test
    void shouldCountSuccessfulAndFailedCompactions() throws IOException {
        SimulatedDisk disk = new SimulatedDisk(1);
        try (Wal wal = open(disk, Path.of("/data"))) {
            append(wal, 20);
            wal.truncatePrefix(5);
            assertThat(scraped("raftkv_compactions_total"))
                    .contains("{result=\"success\"} 1.0", "{result=\"failure\"} 0.0");
            assertThat(scraped("raftkv_compaction_reclaimed_bytes_total")).doesNotContain(" 0.0");

            // The next fsync fails.
            disk.failFsyncAfter(0);
            assertThatThrownBy(() -> wal.truncatePrefix(15)).isInstanceOf(WalClosedException.class);
            assertThat(scraped("raftkv_compactions_total"))
                    .contains("{result=\"success\"} 1.0", "{result=\"failure\"} 1.0");
        }
    }

    @Test
    void shouldCountEntriesThatCannotBeReadBack(@TempDir Path directory) throws IOException {
        try (Wal wal = open(new LocalDisk(), directory)) {
            append(wal, 20);
        }
        try (Wal wal = open(new LocalDisk(), directory)) {
            Path oldest = wal.segments().get(0).file();
            byte[] content = Files.readAllBytes(oldest);
            content[SEGMENT_BYTES / 4] ^= 1;
            Files.write(oldest, content);
            assertThatThrownBy(() -> wal.read(1)).isInstanceOf(WalCorruptException.class);
        }
        assertThat(scraped("raftkv_wal_errors_total")).contains("{kind=\"corrupt\",op=\"read\"} 1.0");
    }

    @Test
    void shouldDistinguishFsyncFailureFromWriteFailure() throws IOException {
        listener.failed("append", new IOException("No space left on device"));
        assertThat(scraped("raftkv_wal_errors_total"))
                .contains("{kind=\"io\",op=\"append\"} 1.0", "{kind=\"io\",op=\"fsync\"} 0.0");
        listener.failed("append", new FsyncFailedException(Path.of("1.wal"), new IOException("Input/output error")));
        assertThat(scraped("raftkv_wal_errors_total"))
                .contains("{kind=\"io\",op=\"append\"} 1.0", "{kind=\"io\",op=\"fsync\"} 1.0");
    }

    private Wal open(Disk disk, Path directory) throws IOException {
        return WalRecovery.open(disk, directory, new WalOptions(SEGMENT_BYTES, new UUID(1, 2), 1), listener)
                .wal();
    }

    private static void append(Wal wal, int entries) throws IOException {
        for (int index = 1; index <= entries; index++) {
            wal.append(List.of(new WalEntry(1, index, WalEntryType.DATA, index, new byte[1000])));
        }
    }

    private String scraped(String metric) throws IOException {
        ByteArrayOutputStream response = new ByteArrayOutputStream();
        metrics.scrape(null, response);
        return response.toString(StandardCharsets.UTF_8)
                .lines()
                .filter(line -> line.startsWith(metric))
                .reduce("", (above, line) -> above + line + "\n");
    }
}
