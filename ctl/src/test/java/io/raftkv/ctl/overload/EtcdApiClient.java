package io.raftkv.ctl.overload;

import static io.raftkv.it.clients.EtcdMessages.create;
import static io.raftkv.it.clients.EtcdMessages.prefixOf;
import static io.raftkv.it.clients.EtcdMessages.putOf;
import static io.raftkv.it.clients.EtcdMessages.rangeOf;
import static io.raftkv.it.clients.EtcdMessages.watchOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.ibm.etcd.api.KVGrpc;
import com.ibm.etcd.api.LeaseKeepAliveRequest;
import com.ibm.etcd.api.PutRequest;
import com.ibm.etcd.api.WatchRequest;
import com.ibm.etcd.api.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.raftkv.it.clients.EtcdClient;
import io.raftkv.it.clients.EtcdStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Unlike the other clients, this client expects every request of its bursts to succeed. */
final class EtcdApiClient implements ApiClient {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    /** A connection carries at most 512 RPCs at once. */
    private static final int RPCS_PER_CONNECTION = 500;

    private final int port;
    private final String name;
    private final String secret;
    private final List<EtcdClient> connections = new ArrayList<>();
    private final List<Runnable> withheld = new ArrayList<>();
    private EtcdStream<WatchRequest, WatchResponse> leakedWatches;
    private long lease;
    private int rpcs;

    EtcdApiClient(int port, String name, String secret) {
        this.port = port;
        this.name = name;
        this.secret = secret;
    }

    @Override
    public void acquireLock() {
        EtcdClient client = connect();
        lease = client.grant(120);
        client.put(putOf(name, "held").setLease(lease));
    }

    @Override
    public void work() {
        try (EtcdClient client = connect();
                var renewals = client.keepAlive();
                var watch = client.watch(watchOf(name + "/"))) {
            assertThat(renewals.exchange(LeaseKeepAliveRequest.newBuilder()
                                    .setID(lease)
                                    .build())
                            .getTTL())
                    .isPositive();
            long revision = client.put(name + "/watched", "value");
            assertThat(watch.next().getEvents(0).getKv().getModRevision()).isEqualTo(revision);
            assertThat(client.range(prefixOf(name)).getKvs(0).getLease()).isEqualTo(lease);
            assertThat(client.range(rangeOf(LARGE_PREFIX + 0)).getCount()).isOne();
        }
    }

    @Override
    public void leakWatch() {
        if (leakedWatches == null) {
            leakedWatches = connect().watchStream();
        }
        leakedWatches.exchange(create(watchOf(name)));
    }

    @Override
    public void leakConnection() {
        connect().range(rangeOf(name));
    }

    @Override
    public Pending startList() {
        return start(KVGrpc.getRangeMethod(), prefixOf(LARGE_PREFIX).build());
    }

    @Override
    public Pending startPut(String value) {
        return start(KVGrpc.getPutMethod(), putOf(name, value).build());
    }

    @Override
    public void close() {
        connections.forEach(EtcdClient::close);
    }

    private <Q, R> Pending start(MethodDescriptor<Q, R> method, Q request) {
        EtcdClient client = rpcs++ % RPCS_PER_CONNECTION == 0 ? connect() : connections.get(connections.size() - 1);
        // grpc-java would send nothing of a unary call before its end.
        ClientCall<Q, R> call = client.channel()
                .newCall(
                        method.toBuilder()
                                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                                .build(),
                        CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT));
        CompletableFuture<Status> result = new CompletableFuture<>();
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        result.complete(status);
                    }
                },
                new Metadata());
        call.sendMessage(request);
        if (request instanceof PutRequest) {
            withheld.add(call::halfClose); // keeps all writes of a burst in progress at once
        } else {
            call.halfClose();
        }
        withheld.add(() -> call.request(1));
        return () -> {
            // The node may serve the calls in any order, so all of them must continue.
            withheld.forEach(Runnable::run);
            withheld.clear();
            assertThat(result.join()).matches(Status::isOk);
        };
    }

    private EtcdClient connect() {
        EtcdClient client =
                EtcdClient.connect("127.0.0.1:" + port).withToken(secret).withTimeout(TIMEOUT);
        connections.add(client);
        return client;
    }
}
