package io.raftkv.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.command.LogPosition;
import io.raftkv.disk.LocalDisk;
import io.raftkv.node.bootstrap.SnapshotOrigin;
import io.raftkv.node.bootstrap.SnapshotPublisher;
import io.raftkv.rocks.RebuildableKeySpace;
import io.raftkv.rocks.RocksOptions;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotFileEntry;
import io.raftkv.snapshot.SnapshotStore;
import io.raftkv.statemachine.KvStateMachine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SnapshotScrubberTest {
    @TempDir
    private Path directory;

    private final LocalDisk disk = new LocalDisk();
    private final AtomicLong nanos = new AtomicLong();
    private final BlockingQueue<Result> results = new LinkedBlockingQueue<>();

    private record Result(long bytes, int problems) {}

    private final NodeListener listener = new NodeListener() {
        @Override
        public void snapshotScrubbed(long bytes, int problems) {
            results.add(new Result(bytes, problems));
        }
    };

    @Test
    void shouldVerifyNewestSnapshotDailyAndReportCorruption() throws Exception {
        SnapshotStore store = new SnapshotStore(disk, directory);
        PublishedSnapshot snapshot = snapshot(store);
        long size = snapshot.manifest().files().stream()
                .mapToLong(SnapshotFileEntry::sizeBytes)
                .sum();
        try (SnapshotScrubber scrub =
                new SnapshotScrubber(disk, store, () -> Optional.of(snapshot), listener, nanos::get)) {
            // The first scrub is due an hour after startup, so only the second of these three calls runs one.
            scrub.scrubIfDue();
            nanos.addAndGet(Duration.ofHours(1).toNanos());
            scrub.scrubIfDue();
            scrub.scrubIfDue();
            assertThat(results.poll(1, TimeUnit.MINUTES)).isEqualTo(new Result(size, 0));

            SnapshotFileEntry largest = snapshot.manifest().files().stream()
                    .max((one, other) -> Long.compare(one.sizeBytes(), other.sizeBytes()))
                    .orElseThrow();
            Path file = snapshot.directory().resolve(largest.name());
            byte[] bytes = Files.readAllBytes(file);
            bytes[bytes.length / 2] ^= 1;
            Files.write(file, bytes);
            nanos.addAndGet(Duration.ofDays(1).toNanos());
            scrub.scrubIfDue();
            assertThat(results.poll(1, TimeUnit.MINUTES)).isEqualTo(new Result(size, 1));
            assertThat(results).isEmpty();
        }
    }

    private PublishedSnapshot snapshot(SnapshotStore store) throws Exception {
        try (RebuildableKeySpace state =
                RebuildableKeySpace.empty(disk, directory.resolve("state"), RocksOptions.ofBudget(8 << 20))) {
            new KvStateMachine(state).skip(new LogPosition(1, 1));
            return new SnapshotPublisher(disk, store)
                    .create(state, new SnapshotOrigin(UUID.randomUUID(), 1, "test", view -> List.of()));
        }
    }
}
