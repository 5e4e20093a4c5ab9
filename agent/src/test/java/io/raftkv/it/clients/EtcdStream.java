package io.raftkv.it.clients;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** A blocking view of a bidirectional RPC. It reads only on demand, so an idle caller exerts backpressure. */
public final class EtcdStream<Q, R> implements AutoCloseable {
    private final ClientCall<Q, R> call;
    private final Duration timeout;
    private final BlockingQueue<Supplier<R>> received = new LinkedBlockingQueue<>();

    public EtcdStream(ClientCall<Q, R> call, Duration timeout) {
        this.call = call;
        this.timeout = timeout;
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(R message) {
                        received.add(() -> message);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        received.add(() -> {
                            throw status.asRuntimeException();
                        });
                    }
                },
                new Metadata());
    }

    public void send(Q request) {
        call.sendMessage(request);
    }

    public R exchange(Q request) {
        send(request);
        return next();
    }

    /** @throws io.grpc.StatusRuntimeException if the RPC has ended, or nothing arrives in time */
    public R next() {
        call.request(1);
        try {
            Supplier<R> next = received.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
            if (next == null) {
                throw Status.DEADLINE_EXCEEDED.asRuntimeException();
            }
            return next.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }

    public void halfClose() {
        call.halfClose();
    }

    @Override
    public void close() {
        call.cancel("closed", null);
    }
}
