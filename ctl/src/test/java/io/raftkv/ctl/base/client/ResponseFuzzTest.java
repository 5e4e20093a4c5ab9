package io.raftkv.ctl.base.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.kv.KeysResponse;
import io.raftkv.api.kv.SessionApi;
import io.raftkv.campaign.Fuzzer;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.output.CtlException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Fuzzes the responses that raftkvctl receives, including their HTTP framing. */
@Tag("seeded")
final class ResponseFuzzTest {
    private static final String ERROR = """
            {"error":"no such key","code":"KEY_NOT_FOUND","details":{"prefix":"a/"}}""";
    private static final String WAITING = """
            {"status":"joining","node_id":"node4","reasons":["waiting"],"problems":[{"code":"JOINING","details":{"a":"b"}}]}""";

    private final AtomicReference<byte[]> response = new AtomicReference<>();
    private ScriptedServer server;

    @BeforeEach
    void start() throws IOException {
        server = new ScriptedServer(client -> {
            client.readRequest();
            client.send(response.get());
        });
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
    }

    @Test
    void shouldReadOrRejectValues() throws Exception {
        String head = ScriptedServer.OK + "ETag: \"7\"\r\n" + SessionApi.EXPIRES_IN + ": 30\r\n";
        Fuzzer.of(
                        "values",
                        400,
                        head + "Content-Length: 1\r\n\r\nv",
                        head + "Transfer-Encoding: chunked\r\n\r\n1\r\nv\r\n0\r\nA: b\r\n\r\n")
                .run(CtlException.class, bytes -> receive(bytes, client -> client.read(new byte[] {'k'}, false)));
    }

    @Test
    void shouldReportAnyErrorBody() throws Exception {
        Fuzzer.of("errors", 400, ERROR, WAITING)
                .runText(
                        IOException.class,
                        body -> assertThatThrownBy(() -> receive(
                                        ("HTTP/1.1 503 Unavailable\r\n\r\n" + body).getBytes(UTF_8),
                                        AgentClient::health))
                                .isInstanceOf(CtlException.class));
    }

    @Test
    void shouldReadOrRejectWatchStreams() throws Exception {
        String lines = """
                {"reset":true,"changes":[{"op":"put","key":"a","value":"b","revision":7}]}
                {"revision":7}
                """;
        WatchStreamQuery query = new WatchStreamQuery("", OptionalLong.empty(), true, true, false);
        Fuzzer.of("watch streams", 300, lines)
                .runText(
                        IOException.class,
                        body -> receive((ScriptedServer.OK + "\r\n" + body).getBytes(UTF_8), client -> {
                            try (WatchStream watch = client.watch(query)) {
                                watch.next();
                            }
                        }));
    }

    @Test
    void shouldReadOrRejectExports() throws Exception {
        String rest = KeysResponse.REVISION_HEADER + ": 7\r\n\r\n[{\"key\":\"a\",\"value\":\"b\",\"revision\":7}]";
        Fuzzer.of("exports", 300, rest)
                .runText(
                        UncheckedIOException.class,
                        text -> receive(
                                (ScriptedServer.OK + text).getBytes(UTF_8),
                                client -> client.export("").ifPresent(ExportStream::nextPage)));
    }

    @Test
    void shouldReadAnyMetrics() throws Exception {
        String metrics = """
                # TYPE latency histogram
                latency_bucket{op="get",le="0.005"} 10.0
                latency_bucket{op="get",le="+Inf"} 11.0
                """;
        Fuzzer.of("metrics", 1000, metrics).runText(CtlException.class, text -> {
            MetricsSample sample = MetricsSample.parse(text);
            sample.byLabel("latency_bucket", "op");
            sample.percentile99("latency", 1);
        });
    }

    private void receive(byte[] bytes, Fuzzer.Parser<AgentClient> request) throws Exception {
        response.set(bytes);
        try (AgentClient client =
                AgentClient.of(Context.of("test", List.of(server.url())), Optional.empty(), Duration.ofMinutes(1))) {
            client.failFast(true);
            request.parse(client);
        }
    }
}
