package io.raftkv.http.etcd;

import io.raftkv.http.StreamBacklog;
import io.raftkv.http.codec.EtcdError;
import io.raftkv.http.codec.GrpcStatus;
import io.raftkv.http.connection.ClientSocket;
import io.raftkv.http.dispatch.StreamMessageDispatcher;
import io.raftkv.http.etcd.proto.Etcd;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Semaphore;
import org.eclipse.jetty.http.HttpFields;

/** Serves one {@code LeaseKeepAlive} stream. Each message is an ordinary renewal, which a follower forwards. */
final class LeaseKeepAliveRpc implements GrpcStreamListener {

    private final GrpcStream stream;
    private final ClientSocket socket;
    private final StreamMessageDispatcher dispatcher;
    private final Semaphore extraRenewals;
    private final StreamBacklog backlog;

    // These fields are confined to the connection's selector thread.
    private final Queue<Etcd.LeaseId> waiting = new ArrayDeque<>();
    private int inFlight;
    private boolean inputEnded;

    /** @param extraRenewals permits each concurrent renewal after a stream's first; shared by all streams */
    LeaseKeepAliveRpc(GrpcStream stream, StreamMessageDispatcher dispatcher, Semaphore extraRenewals) {
        this.stream = stream;
        this.socket = stream.exchange().connection().socket();
        this.dispatcher = dispatcher;
        this.extraRenewals = extraRenewals;
        this.backlog = new StreamBacklog(stream.exchange());
    }

    @Override
    public void onMessage(byte[] frame) {
        if (!backlog.tryAdd()) {
            discardWaiting();
            throw EtcdError.TOO_MANY_REQUESTS.exception();
        }
        waiting.add(GrpcFraming.decode(frame, Etcd.LeaseId.getDefaultInstance()));
        proceed();
    }

    @Override
    public void onInputEnded() {
        inputEnded = true;
        proceed();
    }

    @Override
    public void onClosed() {
        discardWaiting();
    }

    private void discardWaiting() {
        waiting.clear();
        backlog.close();
    }

    private void proceed() {
        while (!waiting.isEmpty() && (inFlight == 0 || extraRenewals.tryAcquire())) {
            backlog.remove();
            inFlight++;
            dispatcher.dispatch(
                    stream.exchange(),
                    stream.response(),
                    EtcdRpc.LEASE_RENEW.path,
                    GrpcFraming.encode(waiting.remove()),
                    (headers, body) -> socket.execute(() -> onResponse(headers, body)));
        }
        if (inputEnded && inFlight == 0) {
            stream.end(GrpcStatus.OK);
        }
    }

    private void onResponse(HttpFields headers, byte[] body) {
        if (--inFlight > 0) {
            extraRenewals.release();
        }
        Optional<GrpcStatus> error = GrpcStatus.errorIn(headers);
        if (error.isPresent()) {
            discardWaiting();
            stream.end(error.get().headers());
        } else {
            stream.reply(body);
            proceed();
        }
    }
}
