package io.raftkv.http.recording;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.raftkv.api.Json;
import io.raftkv.config.LoggingConfig;
import io.raftkv.http.Await;
import io.raftkv.http.FakeBackup;
import io.raftkv.http.RawClient;
import io.raftkv.http.TestServer;
import io.raftkv.http.server.JettySetup;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/** Tests that the HTTP server rejects requests over its limits with an accurate error and bounded resource usage. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
final class LimitsTest {
    private static final Duration SHORT_TIMEOUT = Duration.ofMillis(800);

    /** Without this limit, a single 40 MB value crashes a leader with a 256 MB heap, and then each successor. */
    @Test
    void shouldLimitBodySizeToFractionOfHeap() {
        assertThat(JettySetup.bodyBytesMax(64 << 20, 256 << 20)).isEqualTo(16 << 20);
        assertThat(JettySetup.bodyBytesMax(1 << 20, 64 << 20)).isEqualTo(1 << 20);
    }

    @Test
    void shouldReturn504WhenWriteTimesOut() throws IOException {
        try (TestServer server =
                        new TestServer().limits(1 << 20, 64, SHORT_TIMEOUT, 0).start();
                RawClient client = server.client()) {
            CompletableFuture<Void> late = new CompletableFuture<>();
            server.kv.before = () -> late;
            RawClient.Answer write = client.put("/keys/a", "x");
            assertThat(write.status()).isEqualTo(504);
            assertThat(write.code()).isEqualTo("OUTCOME_UNKNOWN");
            RawClient.Answer read = client.get("/keys/a");
            assertThat(read.status()).isEqualTo(504);
            assertThat(read.code())
                    .as("a read has no side effects, so its outcome is never unknown")
                    .isEqualTo("TIMEOUT");
            // The late result is discarded, and the connection remains usable.
            late.complete(null);
            assertThat(client.get("/health").status()).isEqualTo(200);
        }
    }

    @Test
    void shouldTimeOutIncompleteBody() throws IOException {
        try (TestServer server =
                        new TestServer().limits(1 << 20, 64, SHORT_TIMEOUT, 0).start();
                RawClient client = server.client()) {
            client.send("PUT /keys/slow HTTP/1.1\r\nHost: x\r\nContent-Length: 1000\r\n\r\n12345");
            RawClient.Answer response = client.answer(false);
            assertThat(response.status()).isEqualTo(400);
            assertThat(response.text()).contains("800 ms");
            client.drainUntilClosed();
            assertThat(server.kv.writes).isZero();
        }
    }

    @Test
    void shouldCloseConnectionsThatSendHeadersTooSlowly() throws IOException {
        try (TestServer server =
                        new TestServer().limits(1 << 20, 64, SHORT_TIMEOUT, 0).start();
                RawClient slow = server.client();
                RawClient idle = server.client()) {
            assertThat(idle.get("/health").status()).isEqualTo(200);
            slow.send("GET /health HTTP/1.1\r\nHo");
            assertThat(slow.drainUntilClosed()).isZero();
            assertThat(idle.get("/health").status())
                    .as("an idle connection stays open")
                    .isEqualTo(200);
        }
    }

    @Test
    void shouldRateLimitClientExceptHealthChecks() throws IOException {
        try (TestServer server = new TestServer()
                        .limits(1 << 20, 64, Duration.ofSeconds(10), 5)
                        .start();
                RawClient client = server.client()) {
            List<Integer> statuses = new ArrayList<>();
            RawClient.Answer last = null;
            for (int i = 0; i < 30 && (last == null || last.status() != 429); i++) {
                last = client.get("/keys/a");
                statuses.add(last.status());
            }
            assertThat(statuses).startsWith(404, 404, 404, 404, 404).contains(429);
            assertThat(last.code()).isEqualTo("RATE_LIMITED");
            assertThat(last.header("Retry-After")).isEqualTo("1");
            for (int i = 0; i < 20; i++) {
                assertThat(client.get("/health").status()).isEqualTo(200);
            }
            assertThat(server.limitLog.recent())
                    .singleElement()
                    .matches(limit -> limit.limit().equals("request_rate")
                            && limit.topClient().address().equals("127.0.0.1"));
        }
    }

    @Test
    void shouldCloseIdleConnectionsInsteadOfRefusingNewOnes() throws IOException {
        // The connection limit is 1. A connection that has forwarded a request belongs to a member and stays open.
        try (TestServer server = new TestServer().limits(1 << 20, 1, Duration.ofSeconds(10), 0)) {
            server.idleTimeout = Duration.ofHours(1);
            server.start();
            try (RawClient member = server.client();
                    RawClient leaked = server.client();
                    RawClient silent = server.client()) {
                assertThat(leaked.put("/keys/a", "x").status()).isEqualTo(201);
                assertThat(member.put("/keys/a", "x", "X-Raftkv-Forwarded: 1").status())
                        .isEqualTo(201);
                assertThat(leaked.drainUntilClosed()).isZero();
                assertThat(silent.drainUntilClosed()).isZero();
                assertThat(member.get("/metrics").text())
                        .contains("kvstore_http_top_client_connections{address=\"127.0.0.1\"}");
            }
        }
    }

    @Test
    void shouldReserveCapacityForMembersAndOperators() throws IOException {
        try (TestServer server = new TestServer()
                        .limits(1 << 20, 1, Duration.ofSeconds(60), 0)
                        .start();
                RawClient busy = server.client()) {
            CompletableFuture<Void> release = new CompletableFuture<>();
            AtomicBoolean started = new AtomicBoolean();
            server.kv.before = () -> started.getAndSet(true) ? CompletableFuture.completedFuture(null) : release;
            busy.send("GET /keys/a HTTP/1.1\r\nHost: x\r\n\r\n");
            Await.that(started::get);

            try (RawClient other = server.client()) {
                assertThat(other.put("/keys/a", "x", "X-Raftkv-Forwarded: 1").status())
                        .isEqualTo(201);
                RawClient.Answer refused = other.get("/keys/a");
                assertThat(refused.code()).isEqualTo("OVERLOADED");
                assertThat(refused.header("Retry-After")).isEqualTo("1");
                assertThat(other.get("/stats").status()).isEqualTo(200);
                assertThat(other.get("/admin/config").status()).isEqualTo(200);
                assertThat(other.get("/metrics").text())
                        .contains("kvstore_http_rejected_total{reason=\"overload\"} 1.0");
                release.complete(null);
            }
        }
    }

    @Test
    void shouldNotBufferOversizedBodies() throws Exception {
        try (TestServer server = new TestServer().start()) {
            List<Thread> senders = new ArrayList<>();
            List<Integer> statuses = java.util.Collections.synchronizedList(new ArrayList<>());
            long before = usedBytes();
            for (int i = 0; i < 4; i++) {
                Thread sender = new Thread(() -> {
                    try (RawClient client = server.client()) {
                        client.send("PUT /keys/huge HTTP/1.1\r\nHost: x\r\nContent-Length: 67108864\r\n\r\n");
                        byte[] chunk = new byte[1 << 20];
                        for (int sent = 0; sent < 64; sent++) {
                            client.send(chunk);
                        }
                        statuses.add(client.answer(false).status());
                    } catch (IOException e) {
                        statuses.add(-1);
                    }
                });
                sender.start();
                senders.add(sender);
            }
            for (Thread sender : senders) {
                sender.join();
            }
            assertThat(statuses).containsOnly(413);
            assertThat(usedBytes() - before).isLessThan(48L << 20);
        }
    }

    private static long usedBytes() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    @Test
    void shouldExplainSlowOperationsOtherThanBackupsToTheClientAndInTheLog() throws IOException {
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        Logger logger = (Logger) LoggerFactory.getLogger(SlowOperationLog.class);
        logger.addAppender(lines);
        try (TestServer server = new TestServer()) {
            server.log = new LoggingConfig("info", "text", Duration.ofNanos(1), false);
            server.start();
            server.node.backup = () -> new FakeBackup(1);
            try (RawClient client = server.client().readingChunks()) {
                assertThat(client.get("/admin/backup").status()).isEqualTo(200);
            }
            try (RawClient client = server.client()) {
                RawClient.Answer response = client.put("/keys/secret-key", "secret-value", "X-Request-ID: slow-1");
                assertThat(response.header("Server-Timing")).contains("total;dur=");
                // The server of an earlier test can still log its summary of the last second.
                Await.that(() -> List.copyOf(lines.list).toString().contains("request_id=slow-1"));
                assertThat(List.copyOf(lines.list).toString())
                        .contains("slow operation", "route=/keys/{key}")
                        .doesNotContain("secret", "/admin/backup");
            }
        } finally {
            logger.detachAppender(lines);
        }
    }

    @Test
    void shouldWriteOneJsonLinePerRequestWithoutKeysOrSecrets() throws IOException {
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        Logger logger = (Logger) AccessLog.LOG;
        logger.addAppender(lines);
        try (TestServer server = new TestServer()) {
            server.log = new LoggingConfig("info", "text", Duration.ofSeconds(10), true);
            server.start();
            try (RawClient client = server.client()) {
                client.put("/keys/hidden?consistency=x", "hidden", "Authorization: Bearer hidden");
                client.get("/keys/hidden");
                Await.that(() -> lines.list.size() >= 2);
                String line = lines.list.get(1).getFormattedMessage();
                assertThat(Json.mapper().readTree(line).path("status").asInt()).isEqualTo(404);
                assertThat(Json.mapper().readTree(line).path("route").asText()).isEqualTo("/keys/{key}");
                assertThat(lines.list.toString()).doesNotContain("hidden");
            }
        } finally {
            logger.detachAppender(lines);
        }
    }
}
