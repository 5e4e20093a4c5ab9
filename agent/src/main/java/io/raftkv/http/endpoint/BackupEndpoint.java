package io.raftkv.http.endpoint;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.command.LogPosition;
import io.raftkv.http.Exchange;
import io.raftkv.http.codec.QueryParameters;
import io.raftkv.metrics.BackupMetrics;
import io.raftkv.metrics.RunningBackup;
import io.raftkv.metrics.StorageMetrics;
import io.raftkv.node.NodeService;
import io.raftkv.node.OutgoingBackup;
import io.raftkv.node.ParentBackup;
import io.raftkv.node.ReadConsistency;
import io.raftkv.util.DaemonThreads;
import io.raftkv.util.Sha256;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.PreEncodedHttpField;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves {@code GET /admin/backup}. A limited number of backups stream concurrently, each on its own thread, which
 * blocks on the client.
 */
public final class BackupEndpoint implements AutoCloseable {
    /**
     * Kept low because each backup reads the disk as fast as its client accepts data, competing with normal requests.
     */
    static final int STREAMS_MAX = 2;

    static final String NAME = "X-Raftkv-Backup-Name";
    static final String LAST = "X-Raftkv-Backup-Last-Index";
    static final String CONTENT_BYTES = "X-Raftkv-Backup-Content-Bytes";
    /** The trailer that carries the digest of the entire body. */
    static final String SHA256 = "X-Raftkv-Backup-SHA256";

    private static final String FROM = "from";
    private static final String OLDEST = "oldest";

    private static final int STALL_SECONDS = 30;
    private static final int STALL_SECONDS_MAX = 600;
    private static final int RATE_MAX = 99_999_999;
    private static final HttpField GZIP = new PreEncodedHttpField(HttpHeader.CONTENT_TYPE, "application/gzip");
    private static final Logger LOG = LoggerFactory.getLogger(BackupEndpoint.class);

    private final NodeService node;
    private final BackupMetrics metrics;
    private final StorageMetrics requests;
    private final Semaphore streamPermits = new Semaphore(STREAMS_MAX);
    private final ExecutorService threads = new ThreadPoolExecutor(
            0, STREAMS_MAX + 1, 10, TimeUnit.SECONDS, new SynchronousQueue<>(), DaemonThreads.factory("backup"));

    public BackupEndpoint(NodeService node, BackupMetrics metrics, StorageMetrics requests) {
        this.node = node;
        this.metrics = metrics;
        this.requests = requests;
    }

    void backup(Exchange exchange) {
        Source source = source(exchange);
        boolean compress =
                !exchange.parameters().has("compress") || exchange.parameters().flag("compress");
        long bytesPerSecond = 1024L * exchange.parameters().integer("rate", 0, 0, RATE_MAX);
        Duration stallTimeout =
                Duration.ofSeconds(exchange.parameters().integer("stall", STALL_SECONDS, 1, STALL_SECONDS_MAX));
        if (!streamPermits.tryAcquire()) {
            throw new ApiException(ErrorCode.OVERLOADED, "this node is already sending " + STREAMS_MAX + " backups");
        }
        try {
            threads.execute(() -> {
                try (RunningBackup ignored = metrics.running()) {
                    serve(exchange, source, compress, stallTimeout, bytesPerSecond);
                } finally {
                    streamPermits.release();
                }
            });
        } catch (RejectedExecutionException e) {
            streamPermits.release();
            throw new ApiException(ErrorCode.NOT_READY, "this node is stopping");
        }
    }

    /** Prepares the requested backup, which may be slow. */
    private interface Source {
        OutgoingBackup prepare() throws IOException;
    }

    private Source source(Exchange exchange) {
        ReadConsistency consistency = ConsistencyParameterParser.parse(exchange);
        Optional<ParentBackup> parent = IncrementalBackupParameters.of(exchange.parameters());
        Optional<String> from = exchange.parameters().text(FROM);
        if (from.isEmpty()) {
            return () -> node.backup(consistency, parent);
        }
        if (!from.get().equals(OLDEST)) {
            throw QueryParameters.badRequest("query parameter '" + FROM + "' must be " + OLDEST);
        }
        if (parent.isPresent()) {
            throw QueryParameters.badRequest("query parameter '" + FROM + "' cannot be used for an incremental backup");
        }
        return () -> node.backupFromOldest(consistency);
    }

    private void serve(Exchange exchange, Source source, boolean compress, Duration stallTimeout, long bytesPerSecond) {
        try (OutgoingBackup backup = source.prepare()) {
            exchange.response().header(new HttpField(NAME, backup.name()));
            exchange.response()
                    .header(new HttpField(LAST, Long.toString(backup.last().index())));
            exchange.response().header(new HttpField(CONTENT_BYTES, Long.toString(backup.contentBytes())));
            exchange.response().header(new HttpField(HttpHeader.TRAILER, SHA256));
            exchange.response()
                    .header(new HttpField(
                            HttpHeader.CONTENT_DISPOSITION, "attachment; filename=\"" + backup.name() + ".tar.gz\""));
            Response response = exchange.response().stream(GZIP);
            if (response != null) {
                stream(
                        exchange,
                        backup,
                        compress,
                        response,
                        new StreamingResponseBody(
                                response, exchange.connection()::disconnect, stallTimeout, bytesPerSecond));
            }
        } catch (IOException | RuntimeException e) {
            // Nothing has been sent yet, so an error response is still possible.
            metrics.failed();
            exchange.rerouteOrFail(e);
        }
    }

    private void stream(
            Exchange exchange, OutgoingBackup backup, boolean compress, Response response, StreamingResponseBody body) {
        long startNanos = System.nanoTime();
        MessageDigest digest = Sha256.newDigest();
        response.setTrailersSupplier(() -> HttpFields.build()
                .put(SHA256, HexFormat.of().formatHex(copy(digest).digest())));
        // The body stream enforces its own stall timeout until it ends.
        long idleMillis = exchange.connection().setIdleTimeout(0);
        try {
            DigestOutputStream digested = new DigestOutputStream(body, digest);
            backup.writeTo(digested, compress, requests::totalNanos);
            body.finish();
        } catch (IOException | RuntimeException e) {
            metrics.failed();
            LOG.warn(
                    "backup interrupted name={} bytes={} request_id={} reason={}",
                    backup.name(),
                    body.bytes(),
                    exchange.requestId(),
                    e.toString());
            exchange.response().recordStreamedBytes(body.bytes());
            exchange.response().failed(e);
            return;
        } finally {
            exchange.connection().setIdleTimeout(idleMillis);
        }
        metrics.sent(body.bytes());
        LOG.info(
                "backup sent name={} last_index={} bytes={} millis={} request_id={}",
                backup.name(),
                backup.last().index(),
                body.bytes(),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos),
                exchange.requestId());
        exchange.response().recordStreamedBytes(body.bytes());
        exchange.response().succeeded();
    }

    /** Clones the digest, because the trailer supplier may be called more than once. */
    private static MessageDigest copy(MessageDigest digest) {
        try {
            return (MessageDigest) digest.clone();
        } catch (CloneNotSupportedException e) {
            throw new IllegalStateException("cannot clone the SHA-256 digest", e);
        }
    }

    /** Cancels the backups that are being sent. */
    @Override
    public void close() {
        threads.shutdownNow();
    }

    /**
     * Parses the query parameters of {@code GET /admin/backup} that identify the parent backup. Either all or none must
     * be present.
     */
    static final class IncrementalBackupParameters {
        private static final String PARENT = "parent";
        private static final String CLUSTER_ID = "cluster_id";
        private static final String EPOCH = "epoch";
        private static final String AFTER_TERM = "after_term";
        private static final String AFTER_INDEX = "after_index";

        private static final List<String> NAMES = List.of(PARENT, CLUSTER_ID, EPOCH, AFTER_TERM, AFTER_INDEX);

        private IncrementalBackupParameters() {}

        static Optional<ParentBackup> of(QueryParameters parameters) {
            List<String> missing = new ArrayList<>(NAMES);
            missing.removeIf(name -> parameters.text(name).isPresent());
            if (missing.size() == NAMES.size()) {
                return Optional.empty();
            }
            if (!missing.isEmpty()) {
                String given = NAMES.stream()
                        .filter(name -> !missing.contains(name))
                        .findFirst()
                        .orElseThrow();
                throw QueryParameters.badRequest("query parameter '" + given
                        + "' is for an incremental backup, which also needs " + String.join(", ", missing));
            }
            LogPosition last = new LogPosition(count(parameters, AFTER_TERM), count(parameters, AFTER_INDEX));
            try {
                return Optional.of(new ParentBackup(
                        parameters.text(PARENT).orElseThrow(),
                        UUID.fromString(parameters.text(CLUSTER_ID).orElseThrow()),
                        count(parameters, EPOCH),
                        last));
            } catch (IllegalArgumentException e) {
                throw QueryParameters.badRequest("query parameter 'parent' or 'cluster_id': " + e.getMessage());
            }
        }

        private static long count(QueryParameters parameters, String name) {
            return parameters.nonNegativeLong(name).orElseThrow();
        }
    }

    /**
     * A response body of unknown length, written by a dedicated thread that may block on the client. It uses two fixed
     * buffers: one is filled while the other is sent.
     */
    static final class StreamingResponseBody extends OutputStream {
        static final int CHUNK_BYTES = 64 << 10;

        private final Response response;
        private final Runnable disconnect;
        private final Duration stallTimeout;
        private final long bytesPerSecond;
        private final long startNanos = System.nanoTime();
        private byte[] fillBuffer = new byte[CHUNK_BYTES];
        private byte[] sendBuffer = new byte[CHUNK_BYTES];
        private int filled;
        private long bytes;
        private CompletableFuture<Void> pendingWrite = CompletableFuture.completedFuture(null);

        /**
         * @param disconnect closes the connection, which aborts a pending write
         * @param stallTimeout the time within which the client must read {@link #CHUNK_BYTES} or be disconnected
         * @param bytesPerSecond the rate limit, or 0 for none
         */
        StreamingResponseBody(Response response, Runnable disconnect, Duration stallTimeout, long bytesPerSecond) {
            this.response = response;
            this.disconnect = disconnect;
            this.stallTimeout = stallTimeout;
            this.bytesPerSecond = bytesPerSecond;
        }

        long bytes() {
            return bytes;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] source, int offset, int length) throws IOException {
            int done = 0;
            while (done < length) {
                int count = Math.min(length - done, CHUNK_BYTES - filled);
                System.arraycopy(source, offset + done, fillBuffer, filled, count);
                filled += count;
                done += count;
                if (filled == CHUNK_BYTES) {
                    send(false);
                }
            }
        }

        /**
         * Sends the remaining bytes and ends the response. Until then, the client can detect that the body is
         * incomplete.
         */
        void finish() throws IOException {
            send(true);
            awaitPendingWrite();
        }

        private void send(boolean last) throws IOException {
            awaitPendingWrite();
            throttle();
            byte[] full = fillBuffer;
            fillBuffer = sendBuffer;
            sendBuffer = full;
            ByteBuffer chunk = ByteBuffer.wrap(full, 0, filled);
            bytes += filled;
            filled = 0;
            CompletableFuture<Void> next = new CompletableFuture<>();
            pendingWrite = next;
            response.write(last, chunk, Callback.from(() -> next.complete(null), next::completeExceptionally));
        }

        private void awaitPendingWrite() throws IOException {
            try {
                pendingWrite.get(stallTimeout.toMillis(), TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                disconnect.run();
                throw new IOException("the client has read nothing for " + stallTimeout.toSeconds() + " s", e);
            } catch (ExecutionException e) {
                throw new IOException(
                        "the client has disconnected: " + e.getCause().getMessage(), e.getCause());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                disconnect.run();
                throw new IOException("this node is stopping", e);
            }
        }

        private void throttle() {
            if (bytesPerSecond == 0) {
                return;
            }
            long dueNanos = startNanos + (long) (1e9 * bytes / bytesPerSecond);
            for (long left = dueNanos - System.nanoTime();
                    left > 0 && !Thread.currentThread().isInterrupted();
                    left = dueNanos - System.nanoTime()) {
                LockSupport.parkNanos(left);
            }
        }
    }
}
