package io.raftkv.backup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Runs one fsync at a time on another thread while the caller continues writing. A failed fsync is reported by the next
 * {@link #await} and is never retried.
 */
final class BackgroundSync {
    private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);

    interface SyncTask {
        void run() throws IOException;
    }

    boolean isRunning() {
        return !running.isDone();
    }

    /** Starts an fsync after waiting for the previous one. */
    void start(SyncTask syncTask) throws IOException {
        await();
        running = CompletableFuture.runAsync(() -> {
            try {
                syncTask.run();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /** Blocks until all started fsyncs have completed. */
    void await() throws IOException {
        try {
            running.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof UncheckedIOException failed) {
                throw failed.getCause();
            }
            throw e;
        }
    }
}
