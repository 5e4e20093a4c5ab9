package io.raftkv.ctl.base.client;

import static io.raftkv.ctl.base.client.ScriptedServer.OK;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.CtlRun;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that no response exhausts a heap of 128 MiB. */
final class ResponseLimitIT {
    @TempDir
    private Path home;

    @Test
    void shouldNotAllocateTheAnnouncedLength() throws Exception {
        try (ScriptedServer server = ScriptedServer.responding(OK + "Content-Length: 500000000\r\n\r\nabc")) {
            CtlRun run = get(server);

            assertThat(run.code()).isEqualTo(ExitCode.FAILURE);
            assertThat(run.err())
                    .contains("closed before the response was complete")
                    .doesNotContain("\tat ");
        }
    }

    @Test
    void shouldNameTheLimitIfAResponseNeverEnds() throws Exception {
        try (ScriptedServer server = new ScriptedServer(client -> {
            client.send(OK + "\r\n");
            while (true) {
                client.send(new byte[1 << 16]);
            }
        })) {
            CtlRun run = get(server);

            assertThat(run.code()).isEqualTo(ExitCode.FAILURE);
            assertThat(run.err())
                    .containsPattern("exceeds the limit of 3\\d MiB")
                    .contains("JAVA_OPTS=-Xmx")
                    .doesNotContain("\tat ");
        }
    }

    @Test
    void shouldReadAValueThatIsAlmostAsLargeAsTheLimit() throws Exception {
        int size = 30 << 20;
        try (ScriptedServer server =
                ScriptedServer.responding(OK + "Content-Length: " + size + "\r\n\r\n" + "v".repeat(size))) {
            CtlRun run = get(server);

            assertThat(run.outBytes().length).as(run.err()).isEqualTo(size);
        }
    }

    private CtlRun get(ScriptedServer server) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(
                "target/dist/bin/raftkvctl", "kv", "get", "k", "--endpoints", server.url(), "--timeout", "1m");
        builder.environment().put("HOME", home.toString());
        builder.environment().put("JAVA_OPTS", "-Xmx128m");
        Process process = builder.start();
        try {
            byte[] out = process.getInputStream().readAllBytes();
            String err = new String(process.getErrorStream().readAllBytes(), UTF_8);
            return new CtlRun(process.waitFor(), out, err);
        } finally {
            process.destroyForcibly();
        }
    }
}
