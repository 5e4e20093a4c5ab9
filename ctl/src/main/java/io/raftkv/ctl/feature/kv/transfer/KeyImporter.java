package io.raftkv.ctl.feature.kv.transfer;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.command.Bytes;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HeapLimit;
import io.raftkv.ctl.base.output.ProgressBar;
import io.raftkv.ctl.service.keys.KeyPair;
import io.raftkv.ctl.service.keys.KeyRecord;
import io.raftkv.ctl.service.keys.KeyWrite;
import io.raftkv.util.DaemonThreads;
import io.raftkv.util.ErrorMessages;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;

/**
 * Writes every record from a source to the cluster. If the agent rejects a single value, the failure is recorded and
 * the import continues. A cluster error stops the import, which is safe to repeat.
 *
 * <p>Overwriting a key that a session holds would release its lock. Each batch therefore reads its keys first, and is
 * conditional on their revisions.
 */
final class KeyImporter implements Closeable {
    private static final int BATCHES_IN_FLIGHT_MAX = 4;
    /** The limit for a key that other clients keep changing between its read and its write. */
    private static final int ATTEMPTS_MAX = 20;
    /** The memory limit for detecting duplicate keys. At the limit, the import waits for its pending writes. */
    private static final long PENDING_KEY_BYTES_MAX = 4L << 20;

    private final AgentClient client;
    private final ProgressBar progress;
    private final boolean onlyAbsent;
    private final boolean withFlags;
    private final ExecutorService threads =
            Executors.newFixedThreadPool(BATCHES_IN_FLIGHT_MAX, DaemonThreads.factory("import"));
    private final Semaphore inFlight = new Semaphore(BATCHES_IN_FLIGHT_MAX);
    private final Set<Bytes> pendingKeys = new HashSet<>();
    private long pendingKeyBytes;

    private final List<ImportSummary.Failed> failed = new ArrayList<>();
    private long written;
    private long skippedExisting;
    private long held;
    private long bytes;
    private CtlException fatalError;

    /**
     * @param onlyAbsent whether to skip existing keys, in which case the first value of a duplicate key wins
     * @param withFlags false to omit the records' flags, for a cluster that would reject them
     */
    public KeyImporter(AgentClient client, ProgressBar progress, boolean onlyAbsent, boolean withFlags) {
        this.client = client;
        this.progress = progress;
        this.withFlags = withFlags;
        this.onlyAbsent = onlyAbsent;
    }

    public ImportSummary run(RecordSource source) {
        long start = System.nanoTime();
        List<TransferRecord> batch = new ArrayList<>();
        long batchBytes = 0;
        for (TransferRecord next = read(source); next != null && !isStopped(); next = read(source)) {
            Bytes key = Bytes.wrap(next.key());
            // Pending writes finish first, so that duplicate keys are written in input order.
            boolean drain = pendingKeys.contains(key) || pendingKeyBytes > PENDING_KEY_BYTES_MAX;
            long size = 2L * next.key().length + next.value().length;
            if (drain || batch.size() == KeyWrite.BATCH_MAX || batchBytes + size > KeyWrite.BATCH_BYTES_MAX) {
                send(batch);
                batch = new ArrayList<>();
                batchBytes = 0;
            }
            if (drain) {
                awaitAll();
                pendingKeys.clear();
                pendingKeyBytes = 0;
            }
            pendingKeys.add(key);
            pendingKeyBytes += next.key().length;
            batch.add(next);
            batchBytes += size;
        }
        send(batch);
        awaitAll();
        Duration duration = Duration.ofNanos(System.nanoTime() - start);
        synchronized (this) {
            return new ImportSummary(written, skippedExisting, failed, source.skipped(), bytes, duration.toMillis());
        }
    }

    /**
     * Reads the next record. A source error stops the import without throwing, so that the summary still reports how
     * much was written.
     */
    private TransferRecord read(RecordSource source) {
        try {
            return source.next();
        } catch (CtlException e) {
            stop(List.of(), e);
        } catch (IOException e) {
            stop(List.of(), new CtlException(ExitCode.FAILURE, ErrorMessages.of(e), null, e));
        }
        return null;
    }

    /** Returns the error that stopped the import early, or {@code null}. */
    public synchronized CtlException fatalError() {
        return fatalError;
    }

    /** Returns the number of keys acknowledged so far. May be called from any thread. */
    public synchronized long written() {
        return written;
    }

    /** Returns the number of failed keys that a session holds. */
    public synchronized long held() {
        return held;
    }

    private synchronized boolean isStopped() {
        return fatalError != null;
    }

    private synchronized void skipExisting(TransferRecord item) {
        skippedExisting++;
        progress.advance(item.value().length);
    }

    private synchronized void skipHeld(TransferRecord item) {
        held++;
        recordFailure(item, "left alone, because a session holds the key");
    }

    private void send(List<TransferRecord> batch) {
        if (batch.isEmpty() || isStopped()) {
            return;
        }
        // A batch with a huge value is sent alone, so that several such values cannot fill the heap.
        int permits = batch.get(0).value().length > KeyWrite.VALUE_BYTES_MAX / 4 ? BATCHES_IN_FLIGHT_MAX : 1;
        inFlight.acquireUninterruptibly(permits);
        threads.execute(() -> {
            try {
                write(batch, 1);
            } catch (RuntimeException e) {
                stop(batch, new CtlException(ExitCode.FAILURE, ErrorMessages.of(e), null, e));
            } catch (OutOfMemoryError e) {
                stop(batch, HeapLimit.exceeded(e));
            } finally {
                inFlight.release(permits);
            }
        });
    }

    /** Splits a rejected batch until the failing keys are identified. */
    private void write(List<TransferRecord> batch, int attempt) {
        List<TransferRecord> remaining = batch;
        try {
            Map<TransferRecord, KeyWrite> writes = plan(batch);
            remaining = List.copyOf(writes.keySet());
            if (remaining.size() == 1) {
                writes.get(remaining.get(0)).sendPut(client);
            } else if (!remaining.isEmpty()) {
                KeyWrite.sendBatch(client, List.copyOf(writes.values()));
            }
            recordSuccess(remaining);
        } catch (AgentException e) {
            boolean conflict = e.errorCode() == ErrorCode.CONDITION_FAILED;
            if (!conflict && !e.concernsOneKey()) {
                stop(remaining, e);
            } else if (remaining.size() > 1) {
                write(remaining.subList(0, remaining.size() / 2), 1);
                write(remaining.subList(remaining.size() / 2, remaining.size()), 1);
            } else if (conflict && attempt < ATTEMPTS_MAX) {
                write(remaining, attempt + 1);
            } else {
                recordFailure(remaining.get(0), conflict ? "another client keeps changing the key" : e.getMessage());
            }
        } catch (CtlException e) {
            stop(remaining, e);
        }
    }

    /** Reads the live keys, and returns the writes for the records that are not skipped. */
    private Map<TransferRecord, KeyWrite> plan(List<TransferRecord> batch) {
        List<JsonNode> liveKeys = client.readAll(
                        batch.stream().map(TransferRecord::key).toList(), false)
                .keys();
        Map<TransferRecord, KeyWrite> writes = new LinkedHashMap<>();
        for (int i = 0; i < batch.size(); i++) {
            TransferRecord item = batch.get(i);
            KeyRecord wanted = item.toKeyRecord(withFlags);
            Optional<KeyRecord> live =
                    Optional.of(liveKeys.get(i)).filter(JsonNode::isObject).map(KeyRecord::parse);
            if (live.isEmpty() || !(onlyAbsent || KeyUpdate.isHeld(live))) {
                long revision = live.map(KeyRecord::revision).orElse(0L);
                writes.put(item, new KeyWrite(false, wanted.withRevision(revision), Optional.empty()));
            } else if (onlyAbsent
                    || new KeyPair(live, Optional.of(wanted)).difference().isEmpty()) {
                skipExisting(item);
            } else {
                skipHeld(item);
            }
        }
        return writes;
    }

    private void awaitAll() {
        inFlight.acquireUninterruptibly(BATCHES_IN_FLIGHT_MAX);
        inFlight.release(BATCHES_IN_FLIGHT_MAX);
    }

    private synchronized void recordSuccess(List<TransferRecord> records) {
        written += records.size();
        long size = records.stream().mapToLong(item -> item.value().length).sum();
        bytes += size;
        progress.note(written + " keys");
        progress.advance(size);
    }

    private synchronized void recordFailure(TransferRecord item, String reason) {
        String key = new String(item.key(), StandardCharsets.UTF_8);
        failed.add(new ImportSummary.Failed(key, item.origin(), reason));
    }

    private synchronized void stop(List<TransferRecord> records, CtlException reason) {
        records.forEach(item -> recordFailure(item, reason.getMessage()));
        if (fatalError == null) {
            fatalError = reason;
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
