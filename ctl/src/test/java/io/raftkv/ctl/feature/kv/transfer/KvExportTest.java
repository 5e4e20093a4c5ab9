package io.raftkv.ctl.feature.kv.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.raftkv.api.ApiError;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.api.kv.KeysResponse;
import io.raftkv.ctl.testing.CtlRun;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Exports from an agent whose values all equal its revision, so that a mixed state has several values. */
final class KvExportTest {
    private static final int FIRST = 1000;
    private static final int END = 3500;

    @TempDir
    private Path home;

    private HttpServer agent;
    private volatile long revision = 1;
    private volatile boolean busy = true;
    /** The number of requests that the revision history serves. */
    private volatile int historyReads;
    /** Truncates the export, as a proxy does that ends an interrupted response normally. Empty for a 1.6.0 agent. */
    private volatile Optional<UnaryOperator<String>> export = Optional.of(body -> body);

    private volatile Map<String, Object> attributes = Map.of();

    @BeforeEach
    void start() throws IOException {
        agent = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 50);
        agent.createContext("/", this::serve);
        agent.start();
    }

    @AfterEach
    void stop() {
        agent.stop(0);
    }

    @Test
    void shouldExportOneRevisionOfABusyCluster() {
        assertExport(ExitCode.OK);
    }

    @ParameterizedTest
    @CsvSource({"false, 0, OK", "true, 100, OK", "true, 0, PARTIAL", "true, 1, PARTIAL"})
    void shouldSucceedWithoutTheRouteOnlyIfThePagesHaveOneRevision(boolean busy, int historyReads, ExitCode expected) {
        this.export = Optional.empty();
        this.busy = busy;
        this.historyReads = historyReads;

        assertExport(expected);
    }

    @ParameterizedTest
    @CsvSource({"false, k2000, OK", "true, k2000, PARTIAL", "true, [, PARTIAL", "true, ',{', PARTIAL"})
    void shouldContinueAnInterruptedResponseInPages(boolean busy, String cutBefore, ExitCode expected) {
        this.export = Optional.of(body -> body.substring(0, body.indexOf(cutBefore)));
        this.busy = busy;

        assertExport(expected);
    }

    @Test
    void shouldRefuseToReadAMixedStateForACopy() {
        export = Optional.empty();

        CtlRun run = CtlRun.with(home)
                .endpoints(url())
                .run("kv", "copy", "--prefix", "k/", "z/", "--dry-run", "--overwrite");

        assertThat(run.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(run.err()).contains("not read at one revision");
    }

    @ParameterizedTest
    @CsvSource({"expires_in_ms, --drop-ttl", "flags, --accept-incomplete"})
    void shouldReportAttributesThatFilesLoseUnlessTheirOptionIsGiven(String attribute, String option) {
        attributes = Map.of(attribute, 5000);
        export = Optional.of(body -> body.substring(0, body.indexOf(",{")) + "]");

        CtlRun run = run("--dir", home.resolve("first").toString());

        assertThat(run.code()).isEqualTo(ExitCode.PARTIAL);
        assertThat(run.err()).contains(option);
        assertThat(run("--dir", home.resolve("second").toString(), option).code())
                .isEqualTo(ExitCode.OK);
    }

    @Test
    void shouldRejectAFileTogetherWithADirectory() {
        assertThat(run("app", "--dir", home.resolve("tree").toString()).code()).isEqualTo(ExitCode.USAGE);
        assertThat(home.resolve("tree")).doesNotExist();
    }

    private void assertExport(ExitCode expected) {
        CtlRun run = run();

        assertThat(run.code()).as(run.err()).isEqualTo(expected);
        assertThat(run.outLines()).hasSize(END - FIRST).isSorted().doesNotHaveDuplicates();
        long values = run.outLines().stream()
                .map(line -> line.split("\"")[7])
                .distinct()
                .count();
        assertThat(values == 1).as("the export has one revision").isEqualTo(expected == ExitCode.OK);
    }

    private CtlRun run(String... arguments) {
        return CtlRun.with(home)
                .endpoints(url())
                .run(Stream.concat(Stream.of("kv", "export"), Stream.of(arguments))
                        .toArray(String[]::new));
    }

    private String url() {
        return "http://127.0.0.1:" + agent.getAddress().getPort();
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            exchange.getResponseHeaders().set("X-Raftkv-Cluster", "00000000-0000-0000-0000-000000000001/1");
            revision += busy ? 1 : 0;
            String path = exchange.getRequestURI().getPath();
            if (path.equals("/keys")) {
                servePage(exchange);
            } else if (path.equals("/export") && export.isPresent()) {
                exchange.getResponseHeaders().set(KeysResponse.REVISION_HEADER, "" + revision);
                send(exchange, 200, export.get().apply(Json.text(keys(FIRST, END, revision))));
            } else {
                fail(exchange, ErrorCode.UNKNOWN_PATH);
            }
        }
    }

    /** A cursor is the next key's number, followed by the pinned revision if there is one. */
    private void servePage(HttpExchange exchange) throws IOException {
        Map<String, String> query = new HashMap<>();
        Stream.of(exchange.getRequestURI().getQuery().split("&"))
                .map(part -> part.split("=", 2))
                .forEach(pair -> query.put(pair[0], pair[1]));
        String[] cursor = query.getOrDefault("cursor", query.getOrDefault("start", "k" + FIRST))
                .split("-", 2);
        String pinned = cursor.length > 1 ? cursor[1] : query.get("revision");
        if (pinned != null && historyReads-- <= 0) {
            fail(exchange, cursor.length > 1 ? ErrorCode.COMPACTED : ErrorCode.NOT_SUPPORTED);
            return;
        }
        int from = Integer.parseInt(cursor[0].substring(1));
        int to = Math.min(END, from + Integer.parseInt(query.get("limit")));
        long at = pinned == null ? revision : Long.parseLong(pinned);
        String next = "k" + to + (pinned == null ? "" : "-" + pinned);
        send(exchange, 200, Json.text(new KeysResponse(keys(from, to, at), to - from, to < END, next, null, at)));
    }

    private List<JsonNode> keys(int from, int to, long at) {
        return IntStream.range(from, to)
                .<JsonNode>mapToObj(i -> Json.mapper()
                        .<ObjectNode>valueToTree(attributes)
                        .put("key", "k" + i)
                        .put("value", at + " ".repeat(400)))
                .toList();
    }

    private static void fail(HttpExchange exchange, ErrorCode code) throws IOException {
        send(exchange, code.httpStatus(), Json.text(new ApiError("refused", code.name(), "r-1", null, null)));
    }

    private static void send(HttpExchange exchange, int status, String body) throws IOException {
        exchange.sendResponseHeaders(status, 0);
        exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
    }
}
