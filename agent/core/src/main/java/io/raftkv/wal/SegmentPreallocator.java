package io.raftkv.wal;

import io.raftkv.disk.Disk;
import io.raftkv.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares a zero-filled, fsynced spare file for the next segment. With a sparse file, appends would have to allocate
 * blocks and fsync metadata. A failed or late spare affects only performance, because the WAL then allocates as it
 * writes.
 */
final class SegmentPreallocator {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentPreallocator.class);
    private static final int CHUNK_BYTES = 1 << 20;

    private enum State {
        NONE,
        PREPARING,
        READY,
        /** Preparation failed and is not retried until the next segment. */
        FAILED,
        CLOSED
    }

    private final Disk disk;
    private final Path file;
    private final long sizeBytes;
    private final Executor background;
    private State state = State.NONE;
    private CompletableFuture<Void> preparation = CompletableFuture.completedFuture(null);

    SegmentPreallocator(Disk disk, Path directory, long sizeBytes, Executor background) {
        this.disk = disk;
        this.file = directory.resolve("next" + SegmentName.SPARE_SUFFIX);
        this.sizeBytes = sizeBytes;
        this.background = background;
    }

    /** Starts preparing a spare unless one is ready or in progress. */
    void request() {
        synchronized (this) {
            if (state != State.NONE) {
                return;
            }
            state = State.PREPARING;
        }
        preparation = CompletableFuture.runAsync(this::prepare, background);
    }

    /** Transfers the spare to the caller, or returns empty if none is ready. */
    synchronized Optional<Path> take() {
        boolean ready = state == State.READY;
        if (ready || state == State.FAILED) {
            state = State.NONE;
        }
        return ready ? Optional.of(file) : Optional.empty();
    }

    /** Waits for any preparation to stop, then deletes the spare. */
    void close() throws IOException {
        synchronized (this) {
            state = State.CLOSED;
        }
        preparation.join();
        if (disk.exists(file)) {
            disk.delete(file);
        }
    }

    private void prepare() {
        State outcome = State.FAILED;
        try {
            fill();
            outcome = State.READY;
        } catch (IOException | RuntimeException e) {
            LOG.warn("cannot prepare spare wal segment path={} error={}", file, e.toString());
            deletePartialFile();
        }
        synchronized (this) {
            if (state == State.PREPARING) {
                state = outcome;
            }
        }
    }

    /** Deletes an unfinished spare, which on a full disk would take the remaining space from the WAL. */
    private void deletePartialFile() {
        try {
            if (disk.exists(file)) {
                disk.delete(file);
            }
        } catch (IOException e) {
            LOG.warn("cannot remove spare wal segment path={} error={}", file, e.toString());
        }
    }

    private void fill() throws IOException {
        if (disk.exists(file)) {
            disk.delete(file);
        }
        try (DiskFile opened = disk.create(file)) {
            ByteBuffer zeros = ByteBuffer.allocateDirect((int) Math.min(CHUNK_BYTES, sizeBytes));
            for (long offset = 0; offset < sizeBytes && !isClosed(); offset += zeros.capacity()) {
                opened.write(zeros.clear().limit((int) Math.min(zeros.capacity(), sizeBytes - offset)), offset);
                // Fsync in small steps, because the WAL's fsyncs wait behind these writes.
                opened.sync();
            }
        }
    }

    private synchronized boolean isClosed() {
        return state == State.CLOSED;
    }
}
