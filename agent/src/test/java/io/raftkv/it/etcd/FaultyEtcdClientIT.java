package io.raftkv.it.etcd;

import static io.raftkv.it.clients.EtcdMessages.create;
import static io.raftkv.it.clients.EtcdMessages.rangeOf;
import static io.raftkv.it.clients.EtcdMessages.watchOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.ibm.etcd.api.WatchRequest;
import com.ibm.etcd.api.WatchResponse;
import io.raftkv.it.clients.EtcdClient;
import io.raftkv.it.clients.EtcdStream;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.FreePorts;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.util.DaemonThreads;
import java.io.IOException;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.eclipse.jetty.http2.ErrorCode;
import org.eclipse.jetty.http2.Flags;
import org.eclipse.jetty.http2.frames.FrameType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A client that violates the protocol, floods the etcd port or stops reading gets an error. Meanwhile, another client
 * writes, reads and watches without any failure, on a node whose heap is much smaller than the offered data.
 */
@Timeout(value = 120, threadMode = ThreadMode.SEPARATE_THREAD) // A blocked socket write ignores interrupts.
@Tag("release-processes")
final class FaultyEtcdClientIT {
    private static final TestCluster CLUSTER = new TestCluster();
    private static final int PORT = FreePorts.next();
    private static final int FLOOD_FRAMES = 5_000_000;

    private static TestNode node;
    private static boolean failed;

    @RegisterExtension
    static final AfterTestExecutionCallback FAILURES =
            context -> failed |= context.getExecutionException().isPresent();

    private final EtcdClient bystander = EtcdClient.connect("127.0.0.1:" + PORT);
    private final AtomicLong bystanderWrites = new AtomicLong();
    private CompletableFuture<Void> bystanderRun;
    private volatile boolean done;

    /** Each constant repeats frames that cost the client little. */
    private enum Flood {
        PINGS,
        SETTINGS,
        STREAMS,
        RESETS,
        CONTINUATIONS,
        EMPTY_DATA,
        WATCH_REQUESTS,
        RENEWALS
    }

    @BeforeAll
    static void startNode() throws IOException {
        CLUSTER.open("faulty-etcd-client-").configureNewNodes(each -> each.set("etcd.addr", "127.0.0.1:" + PORT));
        node = CLUSTER.single();
        EtcdClient.enableApi(node);
    }

    @AfterAll
    static void stopNode() {
        CLUSTER.close(failed);
    }

    @BeforeEach
    void startBystander() {
        EtcdStream<WatchRequest, WatchResponse> watch = bystander.watch(watchOf("bystander"));
        bystanderRun = CompletableFuture.runAsync(
                () -> {
                    while (!done) {
                        long revision = bystander.put("bystander", "v".repeat(4096));
                        assertThat(bystander.range(rangeOf("bystander")).getKvs(0))
                                .isEqualTo(watch.next().getEvents(0).getKv())
                                .matches(stored -> stored.getModRevision() == revision);
                        bystanderWrites.incrementAndGet();
                    }
                },
                task -> DaemonThreads.start("bystander", task));
    }

    @AfterEach
    void verifyBystander() {
        try (bystander) {
            long before = bystanderWrites.get();
            Await.that(
                    "the other client continues",
                    bystander.timeout(),
                    () -> bystanderWrites.get() > before || bystanderRun.isDone());
            done = true;
            bystanderRun.join();
        }
        assertThat(node.logText()).doesNotContain("OutOfMemoryError", "\tat ");
    }

    @ParameterizedTest
    @EnumSource
    void shouldCloseAConnectionThatFloodsWithoutReading(Flood flood) throws IOException {
        try (RawHttp2Connection connection = new RawHttp2Connection(PORT)) {
            int stream = connection.open(
                    flood == Flood.RENEWALS ? "Lease/LeaseKeepAlive" : "Watch/Watch",
                    flood == Flood.CONTINUATIONS ? 0 : Flags.END_HEADERS);

            assertThatThrownBy(() -> {
                        for (int i = 0; i < FLOOD_FRAMES; i++) {
                            send(flood, connection, stream);
                        }
                    })
                    .isInstanceOf(SocketException.class);
        }
    }

    private static void send(Flood flood, RawHttp2Connection connection, int stream) throws IOException {
        switch (flood) {
            case PINGS -> connection.send(FrameType.PING, 0, 0, new byte[8]);
            case SETTINGS -> connection.send(FrameType.SETTINGS, 0, 0, new byte[0]);
            case STREAMS -> connection.open("KV/Put");
            case RESETS -> connection.send(FrameType.RST_STREAM, 0, connection.open("Watch/Watch"), new byte[4]);
            case CONTINUATIONS -> connection.send(FrameType.CONTINUATION, 0, stream, new byte[0]);
            case EMPTY_DATA -> connection.send(FrameType.DATA, 0, stream, new byte[0]);
            case WATCH_REQUESTS -> connection.send(FrameType.DATA, 0, stream, watchRequest("unchanged"));
            case RENEWALS -> connection.send(FrameType.DATA, 0, stream, RawHttp2Connection.message(new byte[0]));
        }
    }

    @Test
    void shouldCloseAConnectionAfterAMalformedFrame() throws IOException {
        Random random = new Random(1);
        for (FrameType type : new FrameType[] {
            FrameType.HEADERS, FrameType.SETTINGS, FrameType.PING, FrameType.WINDOW_UPDATE, FrameType.PUSH_PROMISE
        }) {
            for (int length : new int[] {37, 1 << 20}) {
                try (RawHttp2Connection connection = new RawHttp2Connection(PORT)) {
                    byte[] payload = new byte[length];
                    random.nextBytes(payload);

                    assertThat(connection.isClosedAfter(
                                    type, Flags.END_HEADERS, type == FrameType.HEADERS ? 1 : 0, payload))
                            .as("%s with %d random bytes", type, length)
                            .isTrue();
                }
            }
        }
    }

    @Test
    void shouldRejectMalformedMessagesAndKeepTheConnection() throws Exception {
        try (RawHttp2Connection connection = new RawHttp2Connection(PORT)) {
            for (String rpc : new String[] {"KV/Txn", "Watch/Watch", "Lease/LeaseKeepAlive"}) {
                // The messages are truncated, invalid or oversized. Status 3 is INVALID_ARGUMENT.
                for (String hex : new String[] {"0000", "0000000009ff", "0000000001ff", "007fffffff00", "00ffffffff"}) {
                    connection.send(
                            FrameType.DATA,
                            Flags.END_STREAM,
                            connection.open(rpc),
                            HexFormat.of().parseHex(hex));

                    assertThat(connection.nextStatus())
                            .as("%s with %s", rpc, hex)
                            .startsWith("3 ");
                }
            }
        }
    }

    @Test
    void shouldRejectAnEmptyJsonGatewayRequestWithHttp400() throws Exception {
        try (RawHttp2Connection connection = new RawHttp2Connection(PORT)) {
            connection.post("localhost", "/v3/kv/put", "application/json", Flags.END_HEADERS | Flags.END_STREAM);

            assertThat(connection.nextHttpStatus()).isEqualTo(400);
        }
    }

    @Test
    void shouldRejectOversizedMessages() {
        try (EtcdClient client = EtcdClient.connect("127.0.0.1:" + PORT)) {
            String value = "x".repeat(32 << 20);
            for (int i = 0; i < 8; i++) {
                assertThatThrownBy(() -> client.put("large", value))
                        .hasMessage("INVALID_ARGUMENT: etcdserver: request is too large");
            }
        }
    }

    @Test
    void shouldResetWatchersThatStopReading() throws IOException {
        try (RawHttp2Connection connection = new RawHttp2Connection(PORT);
                EtcdClient writer = EtcdClient.connect("127.0.0.1:" + PORT)) {
            // Without WINDOW_UPDATE frames, the node may send only 64 KiB to all of these watchers.
            for (int i = 0; i < 300; i++) {
                connection.send(FrameType.DATA, 0, connection.open("Watch/Watch"), watchRequest("unread/" + i));
                connection.next(FrameType.DATA);
            }

            for (int i = 0; i < 300; i++) {
                writer.put("unread/" + i + "/", "x".repeat(1 << 20));
            }

            assertThat(ByteBuffer.wrap(connection.next(FrameType.RST_STREAM).payload())
                            .getInt())
                    .isEqualTo(ErrorCode.INTERNAL_ERROR.code);
        }
    }

    private static byte[] watchRequest(String directory) {
        return RawHttp2Connection.message(create(watchOf(directory + "/")).toByteArray());
    }
}
