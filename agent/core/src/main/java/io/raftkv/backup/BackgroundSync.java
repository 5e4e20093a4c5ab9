package io.raftkv.backup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Forces written data to disk while more is being written: one force at a time, on another thread. If a force
 * fails, the next {@link #await} reports it; it is never repeated.
 */
final class BackgroundSync {
    private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);

    interface SyncTask {
        void run() throws IOException;
    }

    boolean isRunning() {
        return !running.isDone();
    }

    /** Waits for the one before. */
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

    /** When this returns, everything that was started is on disk. */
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
