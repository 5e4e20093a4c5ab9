package io.raftkv.http.etcd;

import io.raftkv.http.ClientSocket;
import io.raftkv.http.EtcdError;
import io.raftkv.http.GrpcStatus;
import io.raftkv.http.StreamMessageDispatcher;
import io.raftkv.http.etcd.proto.Etcd;
import java.util.ArrayDeque;
import java.util.Queue;
import org.eclipse.jetty.http.HttpFields;

/** Serves one {@code LeaseKeepAlive} stream. Each message is an ordinary renewal, which a follower forwards. */
final class LeaseKeepAliveRpc implements GrpcStreamListener {
    /** Keeps a client that renews many leases at once from using up the node's limit on in-flight requests. */
    private static final int IN_FLIGHT_MAX = 64;

    private static final int WAITING_MAX = 10_000;

    private final GrpcStream stream;
    private final ClientSocket socket;
    private final StreamMessageDispatcher dispatcher;

    // These fields are confined to the connection's selector thread.
    private final Queue<Etcd.Id> waiting = new ArrayDeque<>();
    private int inFlight;
    private boolean inputEnded;

    LeaseKeepAliveRpc(GrpcStream stream, StreamMessageDispatcher dispatcher) {
        this.stream = stream;
        this.socket = stream.exchange().connection().socket();
        this.dispatcher = dispatcher;
    }

    @Override
    public void onMessage(byte[] frame) {
        if (waiting.size() == WAITING_MAX) {
            throw EtcdError.TOO_MANY_REQUESTS.exception();
        }
        waiting.add(GrpcFraming.decode(frame, Etcd.Id.parser()));
        proceed();
    }

    @Override
    public void onInputEnded() {
        inputEnded = true;
        proceed();
    }

    @Override
    public void onClosed() {
        waiting.clear();
    }

    private void proceed() {
        while (inFlight < IN_FLIGHT_MAX && !waiting.isEmpty()) {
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
        inFlight--;
        if (headers.contains(GrpcStatus.CODE_HEADER)) {
            waiting.clear();
            stream.end(HttpFields.from(
                    headers.getField(GrpcStatus.CODE_HEADER), headers.getField(GrpcStatus.MESSAGE_HEADER)));
        } else {
            stream.reply(body);
            proceed();
        }
    }
}
