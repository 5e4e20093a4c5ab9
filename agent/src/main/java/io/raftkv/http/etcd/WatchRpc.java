package io.raftkv.http.etcd;

import com.google.protobuf.ByteString;
import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.command.KeyRange;
import io.raftkv.http.codec.EtcdError;
import io.raftkv.http.codec.QueryParameters;
import io.raftkv.http.endpoint.WatchEndpoint;
import io.raftkv.http.etcd.proto.Etcd;
import io.raftkv.limit.Client;
import io.raftkv.limit.Permit;
import io.raftkv.metrics.StreamEndReason;
import io.raftkv.metrics.WatchMetrics;
import io.raftkv.node.watch.EncodedWatchResponse;
import io.raftkv.node.watch.WatchRequest;
import io.raftkv.node.watch.WatchSink;
import io.raftkv.node.watch.WatchSpec;
import io.raftkv.node.watch.WatchSubscription;
import io.raftkv.node.watch.WatchTermination;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.eclipse.jetty.util.BufferUtil;

/**
 * Serves one {@code Watch} stream, which multiplexes any number of watches. The selector thread and the watch thread
 * both send responses, so this object's lock determines their order.
 */
final class WatchRpc implements GrpcStreamListener {
    /** The ID of a progress response for all watches, and of a watch that could not be created. */
    private static final long NO_WATCH = -1;

    private final GrpcStream stream;
    private final AuthorizingEtcdService keys;
    private final EtcdResponses responses;
    /** Covers all watches but one, for which the stream's own slot counts. */
    private final Permit slots;

    private final WatchMetrics metrics;
    private final Map<Long, Watch> watches = new HashMap<>();
    /** These watches stay registered, so that their last responses count toward the limits on memory and time. */
    private final Set<Watch> canceledWhileWriting = new HashSet<>();

    private int registered;
    private long nextId;
    /** Progress below this revision would move the client's position backward, or not satisfy its request. */
    private long progressMin;

    private boolean progressRequested;
    private long requestedRevision;
    private StreamEndReason endReason = StreamEndReason.CLIENT;

    WatchRpc(GrpcStream stream, AuthorizingEtcdService keys, EtcdResponses responses, EtcdBackend backend) {
        this.stream = stream;
        this.keys = keys;
        this.responses = responses;
        this.slots = stream.exchange()
                .context()
                .limits()
                .watches()
                .permitFor(stream.exchange().client());
        this.metrics = backend.watchMetrics();
        metrics.streamStarted();
    }

    @Override
    public synchronized void onMessage(byte[] frame) {
        Etcd.WatchRequest request = GrpcFraming.decode(frame, Etcd.WatchRequest.getDefaultInstance());
        switch (request.getRequestCase()) {
            case CREATE_REQUEST -> create(request.getCreateRequest());
            case CANCEL_REQUEST -> cancel(request.getCancelRequest().getWatchId());
            case PROGRESS_REQUEST -> requestProgress();
            case REQUEST_NOT_SET -> {}
        }
    }

    @Override
    public void onInputEnded() {
        // The watches continue until the client cancels the RPC.
    }

    @Override
    public synchronized void onClosed() {
        List.copyOf(watches.values()).forEach(Watch::close);
        canceledWhileWriting.forEach(Watch::release);
        canceledWhileWriting.clear();
        metrics.streamEnded(endReason);
    }

    private void create(Etcd.WatchCreateRequest request) {
        long revision = keys.knownRevision();
        try {
            reply(response(open(request, revision), revision).setCreated(true));
        } catch (ApiException rejected) {
            reply(response(NO_WATCH, revision)
                    .setCreated(true)
                    .setCanceled(true)
                    .setCancelReason(rejected.getMessage()));
        }
    }

    /** @return the watch's ID */
    private long open(Etcd.WatchCreateRequest request, long revision) {
        ByteString start = request.getKey().isEmpty() ? ByteString.copyFrom(new byte[1]) : request.getKey();
        KeyRange range = EtcdRequests.range(start, request.getRangeEnd());
        if (range.isEmpty()) {
            throw QueryParameters.badRequest("mvcc: watcher range is empty");
        }
        long after = request.getStartRevision() == 0 ? revision : Math.max(0, request.getStartRevision()) - 1;
        Watch watch =
                new Watch(assignId(request.getWatchId()), after, request.getProgressNotify(), request.getFragment());
        acquireSlot();
        try {
            watch.subscription = keys.watch(
                    stream.exchange().caller(),
                    new WatchRequest(
                            new WatchSpec(range, true, EtcdWatchEncoder.of(request)),
                            Optional.of(after),
                            false,
                            Optional.empty()),
                    watch);
        } catch (ApiException denied) {
            releaseSlot();
            throw denied;
        }
        watches.put(watch.id, watch);
        return watch.id;
    }

    private void acquireSlot() {
        if (!slots.tryGrowTo(registered)) {
            throw slots.reject();
        }
        registered++;
    }

    private void releaseSlot() {
        registered--;
        slots.shrinkTo(Math.max(0, registered - 1));
    }

    private long assignId(long requested) {
        if (requested == 0) {
            while (watches.containsKey(nextId)) {
                nextId++;
            }
            return nextId++;
        }
        if (requested == NO_WATCH || watches.containsKey(requested)) {
            throw QueryParameters.badRequest("mvcc: duplicate watch ID provided on the WatchStream");
        }
        return requested;
    }

    private void cancel(long id) {
        Watch watch = watches.get(id);
        if (watch != null) {
            watch.close();
            reply(response(id, keys.knownRevision()).setCanceled(true));
        }
    }

    /** A repeated request raises the target only afterward, so that frequent requests cannot postpone every response. */
    private void requestProgress() {
        requestedRevision = keys.knownRevision();
        if (!progressRequested && !watches.isEmpty()) {
            progressRequested = true;
            progressMin = Math.max(progressMin, requestedRevision);
            keys.requestProgress(this::tryReportProgress);
        }
    }

    /**
     * Reports a revision only after every watch has been sent all of its events up to that revision. The client moves all
     * of its watches to that revision, so it must not precede the start of any watch either.
     */
    private synchronized boolean tryReportProgress(ToLongFunction<WatchSubscription> delivered) {
        long revision = Long.MAX_VALUE;
        long required = progressMin;
        for (Watch watch : watches.values()) {
            revision = Math.min(revision, delivered.applyAsLong(watch.subscription));
            required = Math.max(required, watch.startsAfter);
            if (revision < required) {
                return false;
            }
        }
        if (!watches.isEmpty()) {
            reply(response(NO_WATCH, revision));
            progressMin = Math.max(revision, requestedRevision);
        }
        progressRequested = revision < requestedRevision;
        return !progressRequested;
    }

    private Etcd.WatchResponse.Builder response(long id, long revision) {
        return Etcd.WatchResponse.newBuilder()
                .setHeader(responses.header(revision))
                .setWatchId(id);
    }

    private void reply(Etcd.WatchResponse.Builder response) {
        stream.reply(GrpcFraming.encode(response.build()));
    }

    private synchronized void deliver(Watch watch, EncodedWatchResponse delivery) {
        boolean isBookmark = delivery.changes() == 0;
        // The hub starts each watch with a bookmark, which etcd clients do not expect.
        boolean wanted = isBookmark
                ? watch.wantsProgress && watch.started && delivery.position() <= keys.knownRevision()
                : delivery.bytes().length > 0;
        watch.started |= isBookmark;
        if (!wanted || !watch.isOpen()) {
            watch.subscription.sent();
            return;
        }
        progressMin = Math.max(progressMin, delivery.position());
        watch.writing = true;
        List<ByteBuffer> fragments = watch.wantsFragments
                ? WatchFragmenter.split(delivery.bytes())
                : List.of(ByteBuffer.wrap(delivery.bytes()));
        for (int i = 0; i < fragments.size(); i++) {
            boolean more = i + 1 < fragments.size();
            ByteBuffer events = fragments.get(i);
            stream.send(
                    GrpcFraming.encodeStart(
                            events.remaining(),
                            response(watch.id, delivery.position())
                                    .setFragment(more)
                                    .build()),
                    events,
                    more ? () -> {} : () -> onSent(watch, delivery));
        }
    }

    private synchronized void onSent(Watch watch, EncodedWatchResponse delivery) {
        metrics.sent(delivery.changes(), delivery.dueNanos());
        watch.writing = false;
        if (canceledWhileWriting.remove(watch)) {
            watch.release();
        } else {
            watch.subscription.sent();
        }
    }

    /** Only a compaction concerns a single watch. Otherwise, the client must resume all its watches elsewhere. */
    private synchronized void terminate(Watch watch, WatchTermination termination) {
        if (!watch.isOpen()) {
            return;
        }
        watch.close();
        if (termination.code() == ErrorCode.COMPACTED) {
            stream.send(
                    GrpcFraming.encode(response(watch.id, keys.knownRevision())
                            .setCanceled(true)
                            .setCompactRevision(termination.oldest() + 1)
                            .build()),
                    BufferUtil.EMPTY_BUFFER,
                    () -> {});
            return;
        }
        endReason = WatchEndpoint.endReason(termination.code());
        if (termination.code() == ErrorCode.UNAUTHENTICATED) {
            stream.end(EtcdError.INVALID_TOKEN.status().headers());
        } else {
            stream.endUnavailable(termination.message());
        }
    }

    private synchronized void dropSlowClient() {
        endReason = StreamEndReason.SLOW;
        stream.disconnect();
    }

    private final class Watch implements WatchSink {
        private final long id;
        private final long startsAfter;
        private final boolean wantsProgress;
        private final boolean wantsFragments;
        private WatchSubscription subscription;
        private boolean started;
        private boolean writing;

        Watch(long id, long startsAfter, boolean wantsProgress, boolean wantsFragments) {
            this.id = id;
            this.startsAfter = startsAfter;
            this.wantsProgress = wantsProgress;
            this.wantsFragments = wantsFragments;
        }

        boolean isOpen() {
            return watches.get(id) == this;
        }

        void close() {
            watches.remove(id);
            if (writing) {
                canceledWhileWriting.add(this);
            } else {
                release();
            }
        }

        void release() {
            releaseSlot();
            subscription.close();
        }

        @Override
        public Client client() {
            return stream.exchange().client();
        }

        @Override
        public boolean isAuthorized() {
            return stream.exchange().isStillAuthorized();
        }

        @Override
        public void send(EncodedWatchResponse delivery, WatchSubscription own) {
            deliver(this, delivery);
        }

        @Override
        public void end(WatchTermination termination, WatchSubscription own) {
            terminate(this, termination);
        }

        @Override
        public void disconnect() {
            dropSlowClient();
        }

        @Override
        public boolean survivesDrain() {
            return true;
        }

        @Override
        public boolean waitsForFutureRevision() {
            return true;
        }
    }
}
