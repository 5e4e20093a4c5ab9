package io.raftkv.ctl.base.client;

import static io.raftkv.ctl.base.client.ScriptedServer.OK;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ExitCode;
import io.raftkv.api.kv.KeysResponse;
import io.raftkv.backup.BackupContent;
import io.raftkv.backup.BackupProgressListener;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.backup.VerifyingBackupWriter;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.disk.LocalDisk;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests deadlines, streaming and cut-off responses, with each framing that a proxy may choose. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class HttpConnectionTest {
    private static final BackupRequestOptions BACKUP = new BackupRequestOptions(false, 0);

    @TempDir
    private Path home;

    enum Framing {
        LENGTH,
        CHUNKED,
        UNTIL_CLOSE;

        /** Returns the rest of a response after {@link ScriptedServer#OK}. */
        String frame(String body) {
            return switch (this) {
                case LENGTH -> "Content-Length: " + body.length() + "\r\n\r\n" + body;
                case CHUNKED ->
                    "Transfer-Encoding: chunked\r\n\r\n" + Integer.toHexString(body.length()) + "\r\n" + body
                            + "\r\n0\r\n\r\n";
                case UNTIL_CLOSE -> "Connection: close\r\n\r\n" + body;
            };
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldReadAValueAfterAnInterimResponse(Framing framing) throws IOException {
        try (ScriptedServer server =
                ScriptedServer.responding("HTTP/1.1 103 Early Hints\r\n\r\n" + OK + framing.frame("value"))) {
            assertThat(get(server.url()).out()).isEqualTo("value");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"LENGTH", "CHUNKED"})
    void shouldRejectAResponseThatIsCutOffAtAnyByte(Framing framing) throws IOException {
        String response = OK + framing.frame("value");
        for (int length = 0; length < response.length(); length++) {
            try (ScriptedServer server = ScriptedServer.responding(response.substring(0, length));
                    AgentClient client = client(server)) {
                assertThatThrownBy(() -> client.read(new byte[] {'k'}, false), "%d bytes", length)
                        .hasMessageContaining("closed before the response was complete");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"SSH-2.0-OpenSSH\r\n", "HTTP/1.1 000 None\r\n\r\n", OK + "Content-Length: -1\r\n\r\n"})
    void shouldReportAResponseThatIsNotHttp(String response) throws IOException {
        try (ScriptedServer server = ScriptedServer.responding(response)) {
            assertThat(get(server.url()).err()).contains("the response is not HTTP");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {OK + "Slow: ", OK + "Content-Length: 1000000\r\n\r\n", OK + "\r\n"})
    void shouldTimeOutWhileAResponseTrickles(String start) throws IOException {
        try (ScriptedServer server = trickling(start)) {
            assertThat(get(server.url(), "--timeout", "500ms").code()).isEqualTo(ExitCode.TIMEOUT);
        }
    }

    @Test
    void shouldTimeOutWhileATlsHandshakeTrickles() throws IOException {
        String startOfALargeHandshakeRecord = "\026\003\003\077\000";
        try (ScriptedServer server = trickling(startOfALargeHandshakeRecord)) {
            CtlRun run = CtlRun.with(home)
                    .endpoints(server.url().replace("http:", "https:"))
                    .run("kv", "put", "k", "v", "--timeout", "1s");

            assertThat(run.code()).isEqualTo(ExitCode.TIMEOUT);
            assertThat(run.err()).contains("did not respond in time").doesNotContain("taken effect");
        }
    }

    @Test
    void shouldNotWriteOnAConnectionThatTheServerClosedWhileItWasIdle() throws Exception {
        try (ScriptedServer server = ScriptedServer.responding(OK + Framing.LENGTH.frame(""));
                HttpConnection connection =
                        HttpConnection.open(Endpoint.parse(server.url()), null, Deadline.in(Duration.ofMinutes(1)))) {
            connection.send(HttpCall.PROBE, Deadline.in(Duration.ofMinutes(1)));

            assertThat(connection.isReusable()).isTrue();
            Await.that("a stale connection", Duration.ofSeconds(30), connection::isStale);
        }
    }

    /** The proxy responds without reading the body, so the client's write fails. */
    @Test
    void shouldReportThatAProxyRefusedALargeValue() throws IOException {
        try (ScriptedServer proxy = new ScriptedServer(client -> {
                    client.readRequest();
                    client.send(OK + Framing.LENGTH.frame("{}"));
                    client.readRequest();
                    client.send("HTTP/1.1 413 Request Entity Too Large\r\n" + Framing.LENGTH.frame("<html>"));
                });
                AgentClient client = client(proxy)) {
            assertThatThrownBy(() -> client.batch(new byte[16 << 20]))
                    .isInstanceOfSatisfying(
                            AgentException.class,
                            refusal -> assertThat(refusal.code()).isEqualTo("TOO_LARGE"))
                    .hasMessageContaining("too large for the proxy at " + proxy.url());
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldDeliverABookmarkBeforeTheWatchEnds(Framing framing) throws IOException {
        String response = OK + framing.frame("{\"revision\":7}\nLATER");
        try (ScriptedServer server = new ScriptedServer(client -> {
                    client.readRequest();
                    client.send(response.substring(0, response.indexOf("LATER")));
                    client.readRequest();
                });
                AgentClient client = client(server);
                WatchStream watch = client.watch(new WatchStreamQuery("", OptionalLong.empty(), false, false, false))) {
            assertThat(watch.next().revision()).isEqualTo(7);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldCopyABackupWhileItArrives(Framing framing) throws IOException {
        String archive = gzipMember() + gzipMember();
        String response = OK + framing.frame(archive);
        CountDownLatch copying = new CountDownLatch(1);
        ByteArrayOutputStream copy = new ByteArrayOutputStream();
        try (ScriptedServer server = new ScriptedServer(client -> {
                    client.readRequest();
                    client.send(response.substring(0, response.length() / 2));
                    copying.await();
                    client.send(response.substring(response.length() / 2));
                });
                AgentClient client = client(server);
                BackupStream backup = client.backup(BACKUP, Optional.empty())) {
            backup.copyTo(copy, done -> copying.countDown());
        }

        assertThat(copy.toString(ISO_8859_1)).isEqualTo(archive);
    }

    /** If the agent dies, nginx may end its own response normally. */
    @ParameterizedTest
    @EnumSource
    void shouldReportABackupThatWasCutOffBehindAProxy(Framing framing) throws IOException {
        String response = OK + framing.frame(gzipMember() + gzipMember().substring(0, 100));
        try (ScriptedServer server = ScriptedServer.responding(response);
                AgentClient client = client(server);
                BackupStream backup = client.backup(BACKUP, Optional.empty())) {
            assertThatThrownBy(() -> backup.copyTo(OutputStream.nullOutputStream(), done -> {}))
                    .isInstanceOf(BackupTransferException.class)
                    .hasMessageContaining("was cut off");
        }
    }

    @Test
    void shouldReportTheCutOffBackupIfItsOnlyNodeHasDied() throws IOException {
        try (ScriptedServer server = ScriptedServer.responding(
                        OK + Framing.UNTIL_CLOSE.frame(gzipMember().substring(0, 100)));
                AgentClient client = client(server);
                BackupStream backup = client.backup(BACKUP, Optional.empty())) {
            Queue<BackupStream> streams = new ArrayDeque<>(List.of(backup));
            VerifyingBackupWriter.ContentSource node = () -> {
                if (streams.isEmpty()) {
                    throw new CtlException(ExitCode.FAILURE, "the node is unreachable");
                }
                return content(streams.remove());
            };
            VerifyingBackupWriter writer =
                    new VerifyingBackupWriter(new LocalDisk(), Clock.systemUTC(), Optional.empty());

            assertThatThrownBy(() -> writer.run(node, home.resolve("backup"), pass -> BackupProgressListener.NONE))
                    .hasMessageContaining("was cut off");
        }
    }

    private static BackupContent content(BackupStream stream) {
        return new BackupContent() {
            @Override
            public long sizeBytes() {
                return stream.contentBytes();
            }

            @Override
            public void writeTo(OutputStream target, BackupProgressListener progress) throws IOException {
                stream.copyTo(target, done -> {});
            }
        };
    }

    @Test
    void shouldCompareABackupWithTheChecksumInTheTrailer() throws IOException {
        String response =
                OK + Framing.CHUNKED.frame(gzipMember()).stripTrailing() + "\r\nx-raftkv-backup-sha256: abc\r\n\r\n";
        try (ScriptedServer server = ScriptedServer.responding(response);
                AgentClient client = client(server);
                BackupStream backup = client.backup(BACKUP, Optional.empty())) {
            backup.copyTo(OutputStream.nullOutputStream(), done -> {});

            backup.verifyChecksum("abc");
            assertThatThrownBy(() -> backup.verifyChecksum("abd")).hasMessageContaining("checksum mismatch");
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldReportAnExportThatWasCutOffBehindAProxy(Framing framing) throws IOException {
        String response = OK + KeysResponse.REVISION_HEADER + ": 7\r\n" + framing.frame("[{\"key\":\"a\"}");
        try (ScriptedServer server = ScriptedServer.responding(response);
                AgentClient client = client(server)) {
            ExportStream export = client.export("").orElseThrow();

            assertThatThrownBy(export::nextPage).isInstanceOf(UncheckedIOException.class);
        }
    }

    private CtlRun get(String url, String... options) {
        return CtlRun.with(home)
                .endpoints(url)
                .run(Stream.concat(Stream.of("kv", "get", "k"), Stream.of(options))
                        .toArray(String[]::new));
    }

    private static ScriptedServer trickling(String start) throws IOException {
        return new ScriptedServer(client -> {
            client.send(start);
            client.trickle();
        });
    }

    private static AgentClient client(ScriptedServer server) {
        return AgentClient.of(Context.of("test", List.of(server.url())), Optional.empty(), Duration.ofSeconds(30));
    }

    private static String gzipMember() throws IOException {
        byte[] content = new byte[10_000];
        new Random(1).nextBytes(content);
        ByteArrayOutputStream member = new ByteArrayOutputStream();
        try (OutputStream gzip = new GZIPOutputStream(member)) {
            gzip.write(content);
        }
        return member.toString(ISO_8859_1);
    }
}
