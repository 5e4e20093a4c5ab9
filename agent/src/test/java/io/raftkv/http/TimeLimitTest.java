package io.raftkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.command.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests that a write that is reported as {@code TIMEOUT} is never applied later, and that the idle timeout affects only
 * idle connections.
 */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class TimeLimitTest {
    private static final Duration SHORT_TIMEOUT = Duration.ofMillis(800);

    @Test
    void shouldNotWriteAfterReportingNoEffect() throws IOException {
        try (TestServer server =
                        new TestServer().limits(1 << 20, 64, SHORT_TIMEOUT, 0).start();
                RawClient client = server.client()) {
            server.kv.set("a", "old");
            CompletableFuture<Void> lateRead = new CompletableFuture<>();
            server.kv.before = () -> lateRead;
            // The state machine cannot evaluate a list of ETags, so the server first reads the revision. That read
            // times out.
            RawClient.Answer response = client.put("/keys/a", "new", "If-Match: \"1\", \"2\"");
            assertThat(response.status()).isEqualTo(504);
            assertThat(response.code())
                    .as("the write is known to have had no effect")
                    .isEqualTo("TIMEOUT");

            lateRead.complete(null);
            assertThat(client.get("/keys/a").text()).isEqualTo("old");
            assertThat(server.kv.writes).isZero();
            assertThat(server.kv.find(Bytes.utf8("a")).orElseThrow().revision()).isEqualTo(1);
        }
    }

    @Test
    void shouldNotApplyIdleTimeoutToInFlightRequest() throws Exception {
        try (TestServer server = new TestServer()) {
            server.idleTimeout = Duration.ofMillis(300);
            server.start();
            try (RawClient client = server.client();
                    RawClient idle = server.client()) {
                server.kv.before =
                        () -> new CompletableFuture<Void>().completeOnTimeout(null, 1500, TimeUnit.MILLISECONDS);
                RawClient.Answer response = client.put("/keys/a", "x");
                assertThat(response.status()).isEqualTo(201);
                assertThat(idle.isClosedByServer())
                        .as("a connection that never sent a request is closed")
                        .isTrue();
                assertThat(client.isClosedByServer())
                        .as("a connection is closed once it is idle after its request")
                        .isTrue();
            }
        }
    }
}
