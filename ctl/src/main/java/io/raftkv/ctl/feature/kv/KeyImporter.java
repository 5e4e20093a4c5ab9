package io.raftkv.ctl.feature.kv;

import com.fasterxml.jackson.core.JsonGenerator;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.api.kv.KeyFlags;
import io.raftkv.command.Bytes;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.client.KeyTtl;
import io.raftkv.ctl.base.client.WriteCondition;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.ProgressBar;
import io.raftkv.ctl.service.keys.LosslessUtf8;
import io.raftkv.util.DaemonThreads;
import io.raftkv.util.ErrorMessages;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;

/**
 * Writes every record from a source to the cluster. If the agent rejects a single value, the failure is recorded and
 * the import continues. A cluster error stops the import, which is safe to repeat.
 */
final class KeyImporter implements Closeable {
    private static final int BATCHES_IN_FLIGHT_MAX = 4;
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

    public ImportSummary run(RecordSource all) throws IOException {
        long start = System.nanoTime();
        RecordSource source = onlyAbsent ? new ExistingKeyFilter(all, client, this::skipExisting) : all;
        PutBatch batch = new PutBatch(onlyAbsent);
        for (TransferRecord next = read(source); next != null && !isStopped(); next = read(source)) {
            Bytes key = Bytes.wrap(next.key());
            if (pendingKeys.contains(key) || pendingKeyBytes > PENDING_KEY_BYTES_MAX) {
                // Flush first, so that duplicate keys are written in input order.
                send(batch);
                batch = new PutBatch(onlyAbsent);
                awaitAll();
                pendingKeys.clear();
                pendingKeyBytes = 0;
            }
            pendingKeys.add(key);
            pendingKeyBytes += next.key().length;
            if (PutBatch.isTooLargeToBatch(next)) {
                sendUnbatched(next);
                continue;
            }
            batch.add(next, flagsOf(next));
            if (batch.isFull()) {
                send(batch);
                batch = new PutBatch(onlyAbsent);
            }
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

    private synchronized boolean isStopped() {
        return fatalError != null;
    }

    private synchronized void skipExisting(TransferRecord item) {
        skippedExisting++;
        progress.advance(item.value().length);
    }

    private void send(PutBatch batch) throws IOException {
        if (batch.isEmpty() || isStopped()) {
            return;
        }
        byte[] body = batch.finish();
        inFlight.acquireUninterruptibly();
        threads.execute(() -> {
            try {
                client.batch(body);
                recordSuccess(batch.records());
            } catch (AgentException e) {
                if (e.concernsOneKey() || e.errorCode() == ErrorCode.CONDITION_FAILED) {
                    batch.records().forEach(this::put); // retry individually to identify the failing keys
                } else {
                    stop(batch.records(), e);
                }
            } catch (CtlException e) {
                stop(batch.records(), e);
            } finally {
                inFlight.release();
            }
        });
    }

    private void sendUnbatched(TransferRecord item) {
        inFlight.acquireUninterruptibly();
        threads.execute(() -> {
            try {
                put(item);
            } finally {
                inFlight.release();
            }
        });
    }

    private void put(TransferRecord item) {
        try {
            WriteCondition condition = onlyAbsent ? WriteCondition.IF_ABSENT : WriteCondition.ALWAYS;
            client.put(item.key(), item.value(), condition, item.ttl(), flagsOf(item));
            recordSuccess(List.of(item));
        } catch (AgentException e) {
            if (e.errorCode() == ErrorCode.CONDITION_FAILED) {
                skipExisting(item);
            } else if (e.concernsOneKey()) {
                recordFailure(item, e);
            } else {
                stop(List.of(item), e);
            }
        } catch (CtlException e) {
            stop(List.of(item), e);
        }
    }

    private long flagsOf(TransferRecord item) {
        return withFlags ? item.flags() : 0;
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

    private synchronized void recordFailure(TransferRecord item, CtlException reason) {
        String key = new String(item.key(), StandardCharsets.UTF_8);
        failed.add(new ImportSummary.Failed(key, item.origin(), reason.getMessage()));
    }

    private synchronized void stop(List<TransferRecord> records, CtlException reason) {
        records.forEach(item -> recordFailure(item, reason));
        if (fatalError == null) {
            fatalError = reason;
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }

    /** A batch of puts, serialized incrementally as the body of {@code POST /batch} so that its size is known. */
    static final class PutBatch {
        static final int OPERATIONS_MAX = 200;
        /** Well below the agent's {@code limits.max_request_size} of 1 MiB. */
        static final int BYTES_MAX = 400 * 1024;

        private final List<TransferRecord> records = new ArrayList<>();
        private final ByteArrayOutputStream body = new ByteArrayOutputStream(BYTES_MAX / 4);
        private final JsonGenerator json;
        private final boolean onlyAbsent;

        /** @param onlyAbsent whether the whole batch fails if any of its keys exists */
        PutBatch(boolean onlyAbsent) throws IOException {
            this.onlyAbsent = onlyAbsent;
            json = Json.mapper().getFactory().createGenerator(body);
            json.writeStartObject();
            json.writeArrayFieldStart("operations");
        }

        static boolean isTooLargeToBatch(TransferRecord item) {
            return item.value().length > BYTES_MAX / 2;
        }

        void add(TransferRecord item, long flags) throws IOException {
            json.writeStartObject();
            json.writeStringField("op", "put");
            write("key", "key_encoding", item.key());
            write("value", "encoding", item.value());
            if (flags != 0) {
                json.writeStringField(KeyFlags.NAME, KeyFlags.format(flags));
            }
            if (item.ttl().isPresent()) {
                json.writeStringField("ttl", KeyTtl.format(item.ttl().get()));
            }
            json.writeEndObject();
            records.add(item);
        }

        private void write(String field, String encodingField, byte[] bytes) throws IOException {
            Optional<String> text = LosslessUtf8.decode(bytes);
            json.writeStringField(
                    field, text.orElseGet(() -> Base64.getEncoder().encodeToString(bytes)));
            if (text.isEmpty()) {
                json.writeStringField(encodingField, "base64");
            }
        }

        boolean isFull() throws IOException {
            if (records.size() >= OPERATIONS_MAX) {
                return true;
            }
            json.flush();
            return body.size() >= BYTES_MAX;
        }

        boolean isEmpty() {
            return records.isEmpty();
        }

        List<TransferRecord> records() {
            return records;
        }

        /** Completes and returns the body. No more puts can be added. */
        byte[] finish() throws IOException {
            json.writeEndArray();
            if (onlyAbsent) {
                json.writeArrayFieldStart("conditions");
                for (TransferRecord each : records) {
                    json.writeStartObject();
                    write("key", "key_encoding", each.key());
                    json.writeNumberField("revision", 0);
                    json.writeEndObject();
                }
                json.writeEndArray();
            }
            json.writeEndObject();
            json.close();
            return body.toByteArray();
        }
    }
}
