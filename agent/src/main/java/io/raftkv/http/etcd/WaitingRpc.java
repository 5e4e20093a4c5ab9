package io.raftkv.http.etcd;

import com.google.common.primitives.Longs;
import com.google.protobuf.Message;
import io.raftkv.command.KeyRange;
import io.raftkv.http.codec.EtcdError;
import io.raftkv.http.codec.GrpcStatus;
import io.raftkv.http.codec.QueryParameters;
import io.raftkv.http.dispatch.StreamMessageDispatcher;
import io.raftkv.http.etcd.proto.Etcd;
import io.raftkv.limit.Client;
import io.raftkv.node.watch.EncodedWatchResponse;
import io.raftkv.node.watch.WatchEncoder;
import io.raftkv.node.watch.WatchRequest;
import io.raftkv.node.watch.WatchResponse;
import io.raftkv.node.watch.WatchSink;
import io.raftkv.node.watch.WatchSpec;
import io.raftkv.node.watch.WatchSubscription;
import io.raftkv.node.watch.WatchTermination;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * An RPC that has one request, and then alternates between transactions and waiting for a key. It counts as a watch, and
 * each of its transactions is an ordinary request. All methods run on the connection's selector thread.
 */
abstract class WaitingRpc implements GrpcStreamListener {
    final GrpcStream stream;

    private final StreamMessageDispatcher dispatcher;
    private final AuthorizingEtcdService keys;

    private boolean started;
    private boolean closed;

    /** {@code null} before the first wait. */
    private WatchSubscription subscription;

    WaitingRpc(GrpcStream stream, StreamMessageDispatcher dispatcher, AuthorizingEtcdService keys) {
        this.stream = stream;
        this.dispatcher = dispatcher;
        this.keys = keys;
    }

    abstract void start(Etcd.CampaignRequest request);

    @Override
    public final void onMessage(byte[] frame) {
        if (started) {
            throw QueryParameters.badRequest("this RPC takes only one request");
        }
        started = true;
        start(GrpcFraming.decode(frame, Etcd.CampaignRequest.getDefaultInstance()));
    }

    @Override
    public final void onInputEnded() {
        if (!started) {
            throw QueryParameters.badRequest("the request is missing");
        }
    }

    @Override
    public void onClosed() {
        closed = true;
        if (subscription != null) {
            subscription.close();
        }
    }

    final boolean isClosed() {
        return closed;
    }

    final void transact(Etcd.TxnRequest request, Consumer<Etcd.TxnResponse> next) {
        call(EtcdRpc.TXN, request, Etcd.TxnResponse.getDefaultInstance(), next);
    }

    /** Calls a unary RPC, whose error ends this RPC. The next step runs even if this RPC has ended meanwhile. */
    final <T extends Message> void call(EtcdRpc rpc, Message request, T responseType, Consumer<T> next) {
        dispatcher.dispatch(
                stream.exchange(), stream.response(), rpc.path, GrpcFraming.encode(request), (headers, body) -> {
                    Optional<GrpcStatus> error = GrpcStatus.errorIn(headers);
                    if (error.isPresent()) {
                        stream.end(error.get().headers());
                    } else {
                        stream.execute(() -> next.accept(GrpcFraming.decode(body, responseType)));
                    }
                });
    }

    /** @param next receives the revision of the range's next change, or 0 if that revision has been compacted */
    final void awaitChange(KeyRange range, long after, LongConsumer next) {
        if (!closed) {
            subscription = keys.watch(
                    stream.exchange().caller(),
                    new WatchRequest(
                            new WatchSpec(range, false, FirstRevision.ENCODER),
                            Optional.of(after),
                            false,
                            Optional.empty()),
                    new NextChange(next));
        }
    }

    private enum FirstRevision implements WatchEncoder {
        ENCODER;

        @Override
        public byte[] encode(WatchResponse response, boolean values) {
            return response.changes().isEmpty()
                    ? new byte[0]
                    : Longs.toByteArray(response.changes().get(0).revision());
        }

        @Override
        public boolean isSplittable() {
            return true;
        }
    }

    private final class NextChange implements WatchSink {
        private final LongConsumer next;

        NextChange(LongConsumer next) {
            this.next = next;
        }

        @Override
        public void send(EncodedWatchResponse delivery, WatchSubscription own) {
            if (delivery.changes() == 0) {
                own.sent();
            } else {
                own.close();
                stream.execute(() -> next.accept(Longs.fromByteArray(delivery.bytes())));
            }
        }

        @Override
        public void end(WatchTermination termination, WatchSubscription own) {
            own.close();
            switch (termination.code()) {
                case COMPACTED -> stream.execute(() -> next.accept(0));
                case UNAUTHENTICATED ->
                    stream.end(EtcdError.INVALID_TOKEN.status().headers());
                default -> stream.endUnavailable(termination.message());
            }
        }

        @Override
        public void disconnect() {
            stream.disconnect();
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
        public boolean survivesDrain() {
            return true;
        }

        @Override
        public boolean waitsForFutureRevision() {
            return true;
        }
    }
}
