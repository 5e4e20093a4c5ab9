package io.raftkv.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.limit.Client;
import io.raftkv.limit.LimitLog;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests that one client's slow list requests cannot occupy all the threads that scan the database. */
final class ScannerPoolTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Test
    void shouldRunAListWhileAnotherClientsListsOccupyTheThreadsAndTheQueue() {
        CompletableFuture<Void> slowDisk = new CompletableFuture<>();
        try (ScannerPool pool = new ScannerPool(new LimitLog(System::nanoTime))) {
            List<CompletableFuture<Void>> heavy = Stream.generate(
                            () -> CompletableFuture.runAsync(slowDisk::join, pool.forClient(Client.ofToken("heavy"))))
                    .limit(3L * ReaderPool.THREADS)
                    .toList();

            assertThat(CompletableFuture.runAsync(() -> {}, pool.forClient(Client.ofToken("other"))))
                    .succeedsWithin(TIMEOUT);

            slowDisk.complete(null);
            heavy.forEach(list -> assertThat(list).succeedsWithin(TIMEOUT));
        }
    }
}
