package io.raftkv.ctl.feature.restore.run;

import io.raftkv.backup.BackupProgressListener;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/** A deadline that a backup's progress extends. Thread-safe. */
final class BackupDeadline implements BackupProgressListener {
    /** The upload that follows a complete pass reports no progress, so it gets the time that this rate needs. */
    private static final long UPLOAD_BYTES_PER_SECOND_MIN = 1 << 20;

    private final Duration timeout;
    private final LongSupplier clock;
    private volatile long endNanos;

    /** @param timeout the maximum time without progress */
    BackupDeadline(Duration timeout, LongSupplier clock) {
        this.timeout = timeout;
        this.clock = clock;
        this.endNanos = clock.getAsLong() + timeout.toNanos();
    }

    @Override
    public void progress(long doneBytes, long totalBytes) {
        long uploadSeconds = doneBytes < totalBytes ? 0 : totalBytes / UPLOAD_BYTES_PER_SECOND_MIN;
        endNanos = clock.getAsLong() + timeout.plusSeconds(uploadSeconds).toNanos();
    }

    boolean isExpired() {
        return clock.getAsLong() - endNanos >= 0;
    }

    <T> T await(Future<T> backup) throws ExecutionException, InterruptedException, TimeoutException {
        while (true) {
            try {
                return backup.get(Math.min(timeout.toNanos(), endNanos - clock.getAsLong()), TimeUnit.NANOSECONDS);
            } catch (TimeoutException e) {
                if (isExpired()) {
                    throw e;
                }
            }
        }
    }
}
