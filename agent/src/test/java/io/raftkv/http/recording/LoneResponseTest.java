package io.raftkv.http.recording;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.raftkv.config.LoggingConfig;
import io.raftkv.http.Await;
import io.raftkv.http.RawClient;
import io.raftkv.http.TestServer;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the response to a server's only request in flight. The test's thread takes the role of the apply thread. */
final class LoneResponseTest {
    private final TestServer server = new TestServer();
    private final CompletableFuture<Void> commit = new CompletableFuture<>();

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void shouldServePipelinedRequestAfterLoneResponse() throws IOException {
        server.log = new LoggingConfig("info", "text", Duration.ofHours(1), false);
        try (RawClient client = server.start().client()) {
            putAndCommit(client, "GET /keys/a HTTP/1.1\r\nHost: node\r\n\r\n");

            assertThat(client.answer(false).status()).isEqualTo(201);
            assertThat(client.answer(false).text()).isEqualTo("v");
        }
    }

    @Test
    void shouldNotWriteAccessLogOnApplyThread() throws IOException {
        CompletableFuture<Thread> loggingThread = new CompletableFuture<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                loggingThread.complete(Thread.currentThread());
            }
        };
        appender.start();
        Logger logger = (Logger) AccessLog.LOG;
        logger.addAppender(appender);
        server.log = new LoggingConfig("info", "text", Duration.ofHours(1), true);
        try (RawClient client = server.start().client()) {
            putAndCommit(client, "");

            assertThat(loggingThread).succeedsWithin(Duration.ofMinutes(1)).isNotSameAs(Thread.currentThread());
        } finally {
            logger.detachAppender(appender);
        }
    }

    private void putAndCommit(RawClient client, String pipelined) throws IOException {
        server.kv.beforeWrites = () -> commit;
        client.send("PUT /keys/a HTTP/1.1\r\nHost: node\r\nContent-Length: 1\r\n\r\nv" + pipelined);
        Await.that(() -> commit.getNumberOfDependents() > 0);
        commit.complete(null);
    }
}
