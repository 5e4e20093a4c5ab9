package io.raftkv.http;

import static io.raftkv.it.clients.EtcdMessages.watchOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.HealthProblem;
import io.raftkv.api.cluster.LeaderResponse;
import io.raftkv.api.node.HealthResponse;
import io.raftkv.http.codec.EtcdError;
import io.raftkv.http.codec.GrpcCode;
import io.raftkv.http.codec.GrpcStatus;
import io.raftkv.it.clients.EtcdClient;
import io.raftkv.it.clients.EtcdMessages;
import io.raftkv.it.etcd.RawHttp2Connection;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.eclipse.jetty.http2.frames.FrameType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The etcd port accepts connections only while the node is a member that has caught up. */
final class EtcdPortTest {
    private static final LeaderResponse NO_LEADER = new LeaderResponse("", "Follower", null, null, 3);

    @RegisterExtension
    final EtcdTestServer etcd = new EtcdTestServer();

    private final TestServer server = etcd.server;

    @Test
    void shouldOpenAndBecomeReadyOnlyAfterAReadIndexRound() throws IOException {
        AtomicInteger rounds = new AtomicInteger();
        CompletableFuture<Void> third = new CompletableFuture<>();
        server.kv.before = () ->
                rounds.incrementAndGet() < 3 ? CompletableFuture.failedFuture(EtcdError.NO_LEADER.exception()) : third;
        etcd.launch();
        Await.that(() -> rounds.get() >= 3);
        assertThat(etcd.acceptsConnections()).isFalse();
        assertThat(etcd.isReady()).isFalse();

        third.complete(null);

        Await.that(etcd::isReady);
        assertThat(etcd.client.put("a", "v")).isPositive();
    }

    @Test
    void shouldReportAPortConflictAtStartup() throws IOException {
        try (ServerSocket other = new ServerSocket(etcd.port, 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(etcd::launch).hasMessageContainingAll("etcd.addr", ":" + other.getLocalPort());
        }
    }

    /** An excluded node is fenced, suspended or removed from the cluster, and must not serve clients. */
    @Test
    void shouldFinishWritesAndEndStreamsWhenExcludedAndReopenAfterward() throws IOException {
        etcd.start();
        var watch = etcd.client.watch(watchOf("quiet"));
        CompletableFuture<Void> commit = new CompletableFuture<>();
        server.kv.beforeWrites = () -> {
            server.node.excluded = true;
            return commit;
        };
        CompletableFuture<Long> write = CompletableFuture.supplyAsync(() -> etcd.client.put("a", "v"));

        assertThatThrownBy(watch::next).hasMessageContainingAll("UNAVAILABLE", "removed");
        commit.complete(null);
        assertThat(write.join()).isPositive();
        Await.that(() -> !etcd.acceptsConnections());
        assertThatThrownBy(() -> etcd.client.put("a", "v")).hasMessageStartingWith("UNAVAILABLE");

        assertThat(etcd.isReady()).isFalse();

        server.node.excluded = false;

        Await.that(etcd::isReady);
        try (EtcdClient later = EtcdClient.connect(etcd.address);
                var resumed = later.watch(watchOf("quiet"))) {
            assertThat(resumed.exchange(EtcdMessages.create(watchOf("other"))).getCreated())
                    .isTrue();
        }
    }

    @Test
    void shouldSendGoAwayOnAConnectionWhoseHandshakeOverlapsTheClosing() throws IOException {
        etcd.start();
        try (RawHttp2Connection late = new RawHttp2Connection(etcd.port);
                var watch = etcd.client.watch(watchOf("quiet"))) {
            server.node.excluded = true;
            assertThatThrownBy(watch::next).hasMessageContaining("removed");

            // The preface is flushed only now. The highest stream ID marks a graceful GOAWAY.
            assertThat(ByteBuffer.wrap(late.next(FrameType.GO_AWAY).payload()).getInt())
                    .isEqualTo(Integer.MAX_VALUE);
        }
    }

    @Test
    void shouldRejectOnlyWatchesThatRequireAMissingLeader() throws IOException {
        etcd.start();
        EtcdClient requiring = etcd.client.withHeader("hasleader", "true");
        requiring.watch(watchOf("a")).close();

        server.cluster.leader = NO_LEADER;

        assertThatThrownBy(() -> requiring.watch(watchOf("a"))).hasMessage("UNAVAILABLE: etcdserver: no leader");
        etcd.client.watch(watchOf("a")).close();
    }

    @Test
    void shouldStayLiveButNotReadyWithoutALeader() throws IOException {
        etcd.start();
        try (RawClient probe = RawClient.connect(etcd.port)) {
            assertThat(probe.get("/readyz").status()).isEqualTo(200);

            server.node.ready = () -> HealthResponse.of(
                    "not ready", "node1", List.of(new HealthProblem(HealthProblem.NO_LEADER, "no leader")), null);

            assertThat(probe.get("/readyz").status()).isEqualTo(503);
            assertThat(probe.get("/livez").status()).isEqualTo(200);
        }
    }

    @Test
    void shouldEscapeOnlyPercentSignsAndUnprintableBytesInErrors() {
        assertThat(new GrpcStatus(GrpcCode.NOT_FOUND, "etcdserver: a/b, ~5% é\n\u007f.")
                        .headers()
                        .get(GrpcStatus.MESSAGE_HEADER))
                .isEqualTo("etcdserver: a/b, ~5%25 %C3%A9%0A%7F.");
    }
}
