package io.raftkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.audit.RotatingAuditWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Opening a named pipe blocks until its other end is opened, like a file on a stalled disk. */
final class StalledAuditTest {
    @Test
    void shouldRespondAndReportWhileTheAuditTrailIsStalled() throws Exception {
        try (TestServer server = new TestServer().start();
                RawClient client = server.client()) {
            Path pipe = Files.createDirectories(server.audit.dir()).resolve(RotatingAuditWriter.NAME);
            assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                    .isZero();

            assertThat(client.request("POST", "/admin/compact", null).status()).isEqualTo(200);

            Await.that(() -> health(client).contains("is stalled"));
            assertThat(client.put("/keys/a", "x").status()).isEqualTo(201);
            // Opening the pipe's other end unblocks the audit log.
            Files.newOutputStream(Files.move(pipe, pipe.resolveSibling("pipe"))).close();
            Await.that(() -> !health(client).contains("is stalled"));
        }
    }

    private static String health(RawClient client) {
        try {
            return client.get("/health").text();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
