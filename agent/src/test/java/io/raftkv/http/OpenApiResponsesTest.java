package io.raftkv.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.HealthProblem;
import io.raftkv.api.Json;
import io.raftkv.api.Role;
import io.raftkv.api.access.Grant;
import io.raftkv.api.cluster.BackupPosition;
import io.raftkv.api.node.HealthResponse;
import io.raftkv.auth.Tokens;
import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.Mutation;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Validates the HTTP server's responses against {@code docs/openapi.yaml}. */
final class OpenApiResponsesTest {
    private static final OpenApiDocument DOCUMENT = new OpenApiDocument();
    /** {@code ConsulApiIT} validates the other operations, which need a real node. */
    private static final List<String> ROUTES = DOCUMENT.operations().keySet().stream()
            .filter(route -> !route.contains(" /v1/") && !route.equals("PUT /admin/consul"))
            // This route also needs a real node, and has the same response as its GET route.
            .filter(route -> !route.equals("PUT /admin/revisions"))
            .toList();

    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final String NODE = "{'node_id':'node2'}";

    private final TestServer server = new TestServer();
    private final Set<String> checkedRoutes = new TreeSet<>();
    private String authorization;

    @BeforeEach
    void start(@TempDir Path history) throws IOException {
        server.authenticator = Tokens.authenticator(server.tokens);
        server.history = Optional.of(history);
        authorization = server.tokens.issue(Grant.of(Role.ADMIN));
        server.start();
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void shouldDescribeASuccessfulResponseOfEveryOperation() throws Exception {
        useKeys();
        useRevisions();
        useSessions();
        changeCluster();
        changeTokens();
        maintainNode();
        for (String route : ROUTES) {
            if (route.startsWith("GET ") && !checkedRoutes.contains(route)) {
                call(200, route);
            }
        }

        assertThat(checkedRoutes).containsExactlyElementsOf(ROUTES);
    }

    private void useKeys() throws Exception {
        call(201, "PUT /keys/a%2Fb?ttl=30s", "{}");
        call(201, "PUT /keys/%FF", "x".repeat(65 << 10));
        call(200, "GET /keys/a/b");
        call(200, "GET /keys/a/b?type=json");
        call(304, "GET /keys/a/b", "", "If-None-Match: *");
        call(200, "HEAD /keys/a/b");
        call(
                200,
                "POST /batch",
                "{'operations':[{'op':'put','key':'c','value':'/wA=','encoding':'base64'}],"
                        + "'conditions':[{'key':'c','exists':false}]}");
        call(200, "GET /keys");
        call(200, "GET /keys?limit=1");
        call(200, "GET /keys?values=true");
        call(200, "GET /keys?start=b&end=a");
        call(204, "DELETE /keys/c");
        call(200, "GET /watch?after=1&wait=5s");
        call(200, "GET /watch?initial=true&wait=5s");
    }

    private void useRevisions() throws Exception {
        server.kv.views = server.transactions;
        List<String> compacted = List.of("GET /keys/a?revision=0", "GET /keys?revision=0", "GET /changes?after=0");
        call(200, "GET /admin/revisions");
        for (String request : compacted) {
            call(501, request);
        }
        call(501, "GET /watch?previous_values=true");
        server.transactions.apply(new Command.EnableHistory(60_000, 1 << 20, 0));
        server.transactions.apply(new Command.Write(
                KeyNamespace.DATA, List.of(), List.of(new Mutation.Put(Bytes.utf8("a"), Bytes.EMPTY))));
        call(200, "GET /admin/revisions");
        call(200, "GET /changes");
        call(200, "GET /export");
        call(200, "POST /batch/get", "{'keys':['a','absent']}");
        for (String request : compacted) {
            call(410, request);
        }
    }

    private void useSessions() throws Exception {
        call(201, "POST /sessions?ttl=10s&name=web");
        call(201, "PUT /keys/web?session=1", "v");
        call(200, "GET /keys/web");
        call(200, "GET /keys?prefix=web&values=true");
        call(200, "PUT /sessions?session=1");
        call(200, "GET /sessions?session=1");
        call(200, "GET /sessions");
        call(204, "DELETE /sessions?session=1");
    }

    private void changeCluster() throws Exception {
        String lease = "X-Raftkv-Lease: 1";
        call(200, "POST /admin/lease", "{'holder':'ann','operation':'replace','ttl_ms':60000}");
        call(200, "PUT /admin/lease", "", lease);
        call(200, "POST /cluster/join", "{'node_id':'node2','addr':'node2:7000'}", lease);
        call(200, "POST /cluster/promote", NODE, lease);
        call(200, "POST /cluster/transfer", NODE, lease);
        call(200, "POST /cluster/remove", NODE, lease, "X-Raftkv-Operator: ann", "X-Raftkv-Operation: 9f2c");
        call(200, "DELETE /admin/lease", "", lease);
        call(204, "PUT /admin/records?name=host/node1", "{'ssh':'node1'}");
        call(200, "GET /admin/records?prefix=host/", "");
        call(204, "DELETE /admin/records?name=host/node1", "");
        UUID id = new UUID(0, 1);
        call(204, "PUT /admin/backup/position", Json.text(new BackupPosition(id, "main", id, 1, 7, 1000, 7, 10_000)));
        call(200, "GET /admin/backup/position?after_index=7", "");
        call(204, "DELETE /admin/backup/position?repository=" + id, "");
    }

    private void changeTokens() throws Exception {
        String token = "'name':'billing','sha256':'" + "0".repeat(64) + "'";
        call(200, "POST /admin/tokens", "{" + token + ",'grants':[{'role':'write','prefix':'billing/'}]}");
        call(200, "PUT /admin/tokens", "{" + token + ",'overlap_ms':0}");
        call(200, "DELETE /admin/tokens?name=billing");
    }

    private void maintainNode() throws Exception {
        call(200, "POST /admin/snapshot");
        call(200, "POST /admin/compact");
        call(200, "POST /admin/drain");
        call(200, "POST /admin/undrain");
        call(200, "PUT /admin/log-level", "{'level':'debug','logger':'io.raftkv.unused'}");
        call(200, "GET /metrics");
        call(200, "GET /metrics", "", "Accept: application/openmetrics-text");
    }

    @Test
    void shouldDescribeEveryLineOfAWatchStream() throws Exception {
        server.kv.set("a", "1");
        HttpResponse<InputStream> stream = send("GET /watch?initial=true", "");
        server.tokens.revokeAll();

        assertThat(check(200, "GET /watch", stream).text()).contains("\"reset\"", "\"changes\"", "\"end\"");
    }

    @Test
    void shouldDescribeAnErrorOfEveryOperation() throws Exception {
        for (String route : ROUTES) {
            if (Set.of("GET /health", "GET /ready", "GET /metrics").contains(route)) {
                // Probes ignore query parameters, but reject oversized headers.
                call(413, route, "", "X-Padding: " + "x".repeat(100_000));
            } else {
                call(400, route.replace("{key}", "a") + "?unknown=1");
            }
        }
    }

    @Test
    void shouldDescribeRejectedCredentials() throws Exception {
        authorization = server.tokens.issue(Grant.of(Role.MONITOR));
        call(403, "GET /keys/a");
        server.tokens.revokeAll();
        call(401, "GET /keys/a");
    }

    @Test
    void shouldDescribeKeyAndSessionErrors() throws Exception {
        server.kv.set("a", "1");
        call(404, "GET /keys/absent");
        call(404, "HEAD /keys/absent");
        for (String method : List.of("GET", "PUT", "DELETE")) {
            call(412, method + " /keys/a", "", "If-Match: \"99\"");
            call(409, method + " /sessions?session=99");
        }
        call(412, "POST /batch", "{'conditions':[{'key':'a','revision':99}],'show_current':true}");
        call(409, "PUT /keys/a?session=99", "v");
        call(415, "PUT /keys/a", "v", "Content-Encoding: gzip");
        call(410, "GET /watch?after=99&wait=5s");
    }

    @Test
    void shouldDescribeNodeAndClusterFailures() throws Exception {
        for (ErrorCode code : List.of(
                ErrorCode.RATE_LIMITED,
                ErrorCode.INTERNAL,
                ErrorCode.NOT_SUPPORTED,
                ErrorCode.OVERLOADED,
                ErrorCode.OUTCOME_UNKNOWN,
                ErrorCode.NO_SPACE)) {
            server.kv.before = () -> CompletableFuture.failedFuture(new ApiException(code, "injected"));
            call(code.httpStatus(), "PUT /keys/a", "v");
        }
        for (ErrorCode code : List.of(ErrorCode.NODE_NOT_FOUND, ErrorCode.QUORUM_AT_RISK, ErrorCode.LEASE_HELD)) {
            server.cluster.before = () -> CompletableFuture.failedFuture(new ApiException(code, "injected"));
            call(code.httpStatus(), "POST /cluster/remove", NODE);
        }
        server.node.backup = () -> {
            throw new ApiException(ErrorCode.NO_CONTINUATION, "injected");
        };
        call(409, "GET /admin/backup");
        HealthProblem problem =
                new HealthProblem(HealthProblem.DIVERGED, "injected", "replace the node", Map.of("index", "7"));
        server.node.ready = () -> HealthResponse.of("not ready", "node1", List.of(problem), null);
        call(503, "GET /ready");
    }

    @Test
    void shouldDetectAnUndocumentedNestedField() throws Exception {
        RawClient.Answer real = check(200, "GET /stats", send("GET /stats", ""));
        String body = real.text().replace("\"disk\":{", "\"disk\":{\"surprise\":1,");
        RawClient.Answer changed = new RawClient.Answer(200, real.headers(), body.getBytes(StandardCharsets.UTF_8));

        assertThatThrownBy(() -> DOCUMENT.checkResponse("GET /stats", changed))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("surprise");
    }

    private void call(int status, String request) throws Exception {
        call(status, request, "");
    }

    /** Sends a request and validates the exchange. Single quotes in {@code body} become double quotes. */
    private void call(int status, String request, String body, String... headers) throws Exception {
        String route = request.replaceFirst("\\?.*", "").replaceFirst("/keys/.*", "/keys/{key}");
        String json = body.replace('\'', '"');
        if (status < 400) {
            DOCUMENT.checkRequest(route, json);
        }
        check(status, route, send(request, json, headers));
    }

    private HttpResponse<InputStream> send(String request, String body, String... headers) throws Exception {
        String[] methodAndTarget = request.split(" ", 2);
        HttpRequest.Builder builder = HttpRequest.newBuilder(URI.create(server.url() + methodAndTarget[1]))
                .method(methodAndTarget[0], HttpRequest.BodyPublishers.ofString(body))
                .timeout(Duration.ofSeconds(15))
                .headers(authorization.split(": ", 2));
        for (String header : headers) {
            builder.headers(header.split(": ", 2));
        }
        return CLIENT.send(builder.build(), HttpResponse.BodyHandlers.ofInputStream());
    }

    private RawClient.Answer check(int status, String route, HttpResponse<InputStream> received) throws IOException {
        Map<String, String> headers = new TreeMap<>();
        received.headers().map().forEach((name, values) -> headers.put(name.toLowerCase(Locale.ROOT), values.get(0)));
        try (InputStream body = received.body()) {
            RawClient.Answer response = new RawClient.Answer(received.statusCode(), headers, body.readAllBytes());
            assertThat(response.status()).as("%s: %s", route, response.text()).isEqualTo(status);
            DOCUMENT.checkResponse(route, response);
            checkedRoutes.add(route);
            return response;
        }
    }
}
