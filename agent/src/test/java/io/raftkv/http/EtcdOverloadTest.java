package io.raftkv.http;

import static io.raftkv.it.clients.EtcdMessages.create;
import static io.raftkv.it.clients.EtcdMessages.putOf;
import static io.raftkv.it.clients.EtcdMessages.rangeOf;
import static io.raftkv.it.clients.EtcdMessages.watchOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.ibm.etcd.api.KVGrpc;
import com.ibm.etcd.api.LeaseKeepAliveRequest;
import com.ibm.etcd.api.PutResponse;
import com.ibm.etcd.api.WatchCancelRequest;
import com.ibm.etcd.api.WatchRequest;
import io.raftkv.it.clients.EtcdClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests the limits that the etcd port's clients share. Without tokens, each connection counts as one client. Writes
 * stay in flight until a test completes {@code quorum}.
 */
final class EtcdOverloadTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int LIMIT = 16;

    @RegisterExtension
    final EtcdTestServer etcd = new EtcdTestServer();

    private final CompletableFuture<Void> quorum = new CompletableFuture<>();
    private final AtomicInteger proposed = new AtomicInteger();

    @BeforeEach
    void start() throws IOException {
        etcd.server.limits(1 << 20, LIMIT, TIMEOUT, 0).streamsMax = LIMIT;
        etcd.start();
        etcd.server.kv.beforeWrites = () -> {
            proposed.incrementAndGet();
            return quorum;
        };
    }

    @Test
    void shouldRejectOnlyTheLeakingClientsWatchesAndNotItsRenewals() {
        long lease = etcd.client.grant(60);
        var leaking = etcd.client.watchStream();
        for (int i = 0; i < LIMIT; i++) {
            assertThat(leaking.exchange(create(watchOf("k"))).getCanceled()).isFalse();
        }

        assertThat(leaking.exchange(create(watchOf("k"))).getCancelReason()).contains("watch.max_streams = " + LIMIT);
        assertThat(etcd.client
                        .keepAlive()
                        .exchange(
                                LeaseKeepAliveRequest.newBuilder().setID(lease).build())
                        .getTTL())
                .isEqualTo(60);

        leaking.exchange(WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.getDefaultInstance())
                .build());
        assertThat(leaking.exchange(create(watchOf("k"))).getCanceled()).isFalse();
        try (EtcdClient other = EtcdClient.connect(etcd.address)) {
            other.watch(watchOf("k"));
        }
    }

    @Test
    void shouldQueueWritesAboveTheLimitAndDropThoseThatTheClientCancels() {
        List<Future<PutResponse>> running =
                IntStream.range(0, LIMIT).mapToObj(i -> put("k" + i)).toList();
        Await.that(() -> proposed.get() == LIMIT);
        assertThat(get("/admin/usage").json().get("limits")).isEmpty();

        Future<PutResponse> canceled = put("canceled");
        Future<PutResponse> queued = put("queued");
        Await.that(() -> get("/admin/usage").json().at("/limits/0/delayed").asInt() == 2);
        canceled.cancel(true);
        // The request for the metrics counts too.
        Await.that(() -> get("/metrics").text().contains("kvstore_http_requests_in_flight " + (LIMIT + 2)));
        try (EtcdClient other = EtcdClient.connect(etcd.address)) {
            assertThat(other.range(rangeOf("queued")).getCount()).isZero();
        }
        quorum.complete(null);

        running.forEach(write -> assertThat(write).succeedsWithin(TIMEOUT));
        assertThat(queued).succeedsWithin(TIMEOUT);
        assertThat(proposed).hasValue(LIMIT + 1);
    }

    @Test
    void shouldCloseTheNewestConnectionsAndEndTheirWatchesIfStreamsFillThePort() throws IOException {
        long lease = etcd.client.grant(60);
        LeaseKeepAliveRequest renewal =
                LeaseKeepAliveRequest.newBuilder().setID(lease).build();
        var oldest = etcd.client.keepAlive();
        oldest.exchange(renewal);
        List<EtcdClient> leaked = new ArrayList<>();
        try {
            // The port has 548 sockets, of which three quarters may have streams.
            Stream.generate(() -> EtcdClient.connect(etcd.address)).limit(412).forEach(leaked::add);
            leaked.stream().skip(1).forEach(client -> client.keepAlive().exchange(renewal));
            assertThat(get("/admin/usage").json().get("limits")).isEmpty();

            leaked.get(0).keepAlive().send(renewal);

            Await.that(() -> get("/admin/usage").text().contains("etcd_connections"));
            try (RawClient gateway = RawClient.connect(etcd.port)) {
                String watch = "{\"create_request\": {\"key\": \"aw==\"}}";
                gateway.send("POST /v3/watch HTTP/1.1\r\nHost: x\r\nContent-Length: %d\r\n\r\n%s"
                        .formatted(watch.length(), watch));
                assertThat(gateway.statusLine()).contains("200");
                gateway.drainUntilClosed();
                Await.that(() -> get("/metrics").text().contains("raftkv_watch_streams 0"));
            }
            assertThat(oldest.exchange(renewal).getTTL()).isEqualTo(60);
        } finally {
            leaked.forEach(EtcdClient::close);
        }
    }

    @Test
    void shouldCarry512RpcsOnAConnectionAndLetTheClientQueueTheRest() {
        etcd.client.range(rangeOf("k")); // the client has now received the server's settings
        List<Future<PutResponse>> writes =
                IntStream.range(0, 513).mapToObj(i -> put("k" + i)).toList();

        // The request for the metrics counts too.
        Await.that(() -> get("/metrics").text().contains("kvstore_http_requests_in_flight 513"));
        quorum.complete(null);

        writes.forEach(write -> assertThat(write).succeedsWithin(TIMEOUT));
    }

    private Future<PutResponse> put(String key) {
        return KVGrpc.newFutureStub(etcd.client.channel())
                .put(putOf(key, "value").build());
    }

    private RawClient.Answer get(String path) {
        try (RawClient http = etcd.server.client()) {
            return http.get(path);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
