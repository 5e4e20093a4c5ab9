package io.raftkv.it.edge;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.http.RawClient;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Sends invalid requests to every route in {@code docs/api.md}. Each error must have the right code, a JSON body and
 * the caller's request ID.
 */
abstract class ErrorResponsesContract {
    private static final List<String> METHODS = List.of(
            "GET",
            "HEAD",
            "PUT",
            "POST",
            "DELETE",
            "PATCH",
            "OPTIONS",
            "TRACE",
            "PROPFIND",
            "get",
            "Get",
            "GETS",
            "BREW");
    /** These routes ignore query parameters. */
    private static final Set<String> PROBES = Set.of("GET /health", "GET /ready", "GET /metrics");

    private static final List<String> UNKNOWN = List.of(
            "/",
            "//",
            "/key",
            "/keysx",
            "//keys/a",
            "/./keys/a",
            "/x/../keys/a",
            "/%6beys/a",
            "/KEYS/a",
            "/keys;a",
            "/cluster",
            "/cluster/",
            "/cluster/nodes/",
            "/cluster//nodes",
            "/admin",
            "/admin/",
            "/admin/snapshot/",
            "/health/",
            "/healthz",
            "/metrics/a",
            "/batch/",
            "/batch/a",
            "/favicon.ico",
            "/index.html",
            "/*",
            "/%00",
            "/%ff",
            "/version%20",
            "/stats/../version");

    @RegisterExtension
    static final SharedAgents AGENTS = new SharedAgents();

    private final RouteDocument document = RouteDocument.read();

    @ParameterizedTest
    @EnumSource
    void shouldReturn405WithAllowForEveryUnsupportedMethod(TargetRole targetRole) throws IOException {
        assertThat(document.methods()).hasSizeGreaterThan(15);
        int asked = 0;
        try (ApiClient client = AGENTS.client(targetRole)) {
            for (Map.Entry<String, Set<String>> route : document.methods().entrySet()) {
                String path = route.getKey().replace("{key}", "a");
                for (String method : METHODS) {
                    if (route.getValue().contains(method)) {
                        continue;
                    }
                    asked++;
                    String id = "route-" + asked;
                    RawClient.Answer response = client.request(method, path, null, "X-Request-ID: " + id);
                    assertThat(response.status()).as("%s %s", method, path).isEqualTo(405);
                    assertThat(new TreeSet<>(List.of(response.header("Allow").split(", "))))
                            .as("%s %s", method, path)
                            .isEqualTo(new TreeSet<>(route.getValue()));
                    assertError(response, method, "METHOD_NOT_ALLOWED", id);
                }
            }
        }
        assertThat(asked).isGreaterThan(150);
    }

    @ParameterizedTest
    @EnumSource
    void shouldReturn404ForUnknownPathsWithEveryMethod(TargetRole targetRole) throws IOException {
        try (ApiClient client = AGENTS.client(targetRole)) {
            for (String path : UNKNOWN) {
                for (String method : List.of("GET", "HEAD", "PUT", "POST", "DELETE")) {
                    RawClient.Answer response = client.request(
                            method, path, method.startsWith("P") ? new byte[3] : null, "X-Request-ID: u");
                    assertThat(response.status()).as("%s %s", method, path).isEqualTo(404);
                    assertError(response, method, "UNKNOWN_PATH", "u");
                }
            }
            for (String path : List.of("/keys/", "/keys/?consistency=stale")) {
                assertThat(client.get(path).status()).as("an empty key").isEqualTo(400);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldNameUnknownDuplicateOrMalformedParameter(TargetRole targetRole) throws IOException {
        Map<String, List<String>> malformed = new HashMap<>(Map.of(
                "consistency", List.of("", "Stale", "STALE", "strong", "stale%00", "%ff", "stale,linearizable"),
                "limit",
                        List.of(
                                "",
                                "0",
                                "-1",
                                "10001",
                                "1.5",
                                "1e3",
                                "0x10",
                                "%2B5",
                                "+5",
                                "5 ",
                                "99999999999",
                                "%D9%A5",
                                "ten"),
                "reverse", List.of("", "yes", "T", "2", "true ", "on", "%00"),
                "values", List.of("", "no", "None", "-0", "y", "truetrue"),
                "cursor", List.of("x", "AAAA", "%ff", "AQBh"),
                "prefix", List.of("%", "%4", "%zz", "a%"),
                "start", List.of("%", "%g0"),
                "end", List.of("%0", "%%%"),
                "from", List.of("", "newest", "OLDEST", "1")));
        List<String> invalidTimes = List.of("", "7d", "yesterday", "2026-01-02", "2026-01-02T03:04:05", "1767322800");
        malformed.putAll(Map.of(
                "rate",
                List.of("", "-1", "1MiB", "1e3", "99999999999"),
                "compress",
                List.of("", "no", "2"),
                "stall",
                List.of("", "0", "601", "30s"),
                "hashes",
                List.of("", "yes", "2"),
                "since",
                invalidTimes,
                "until",
                invalidTimes));
        malformed.putAll(Map.of(
                "key",
                List.of("", "%", "%zz"),
                "after",
                List.of("", "-1", "1.5", "%2212%22", "9".repeat(19)),
                "session",
                List.of("", "0", "-1", "%2258%22", "null", "9".repeat(19)),
                "initial",
                List.of("", "yes"),
                "step",
                List.of("", "day", "1m"),
                "wait",
                List.of("", "30", "-1s", "11m", "soon", "999999999999d"),
                "type",
                List.of("", "JSON", "html", "text/html")));
        malformed.put("revision", malformed.get("after"));
        malformed.put("pin_revision", malformed.get("initial"));
        malformed.put("prefixes", malformed.get("initial"));
        malformed.put("previous_values", malformed.get("initial"));
        // Each parameter of an incremental backup is sent without the others.
        for (String incrementalParameter : List.of("parent", "cluster_id", "epoch", "after_term", "after_index")) {
            malformed.put(incrementalParameter, List.of("", "-1", "x", "b-20261122T020001Z"));
        }
        try (ApiClient client = AGENTS.client(targetRole)) {
            for (Map.Entry<String, List<String>> route : document.parameters().entrySet()) {
                String method = route.getKey().split(" ")[0];
                String path = route.getKey().split(" ")[1].replace("{key}", "never-written");
                if (!method.equals("GET") && !method.equals("HEAD") || PROBES.contains(route.getKey())) {
                    continue;
                }
                for (String query : List.of("x=1", "x", "Limit=1", "prefix[]=a", "%00=1", "a=1&a=2")) {
                    assertBadRequestMentions(client, method, path + "?" + query, "parameter");
                }
                for (String name : route.getValue()) {
                    assertThat(malformed).as("values to try for it").containsKey(name);
                    for (String value : malformed.get(name)) {
                        assertBadRequestMentions(
                                client, method, path + "?" + name + "=" + value.replace(" ", "%20"), "'" + name + "'");
                    }
                    assertBadRequestMentions(client, method, path + "?" + name + "=1&" + name + "=1", "'" + name + "'");
                    assertBadRequestMentions(client, method, path + "?" + name + "=1&x=1", "parameter");
                }
            }
            for (String write : List.of("PUT /keys/never-written", "DELETE /keys/never-written", "POST /batch")) {
                String[] parts = write.split(" ");
                RawClient.Answer response = client.request(parts[0], parts[1] + "?consistency=stale", new byte[0]);
                assertThat(response.status()).as(write).isEqualTo(400);
                assertThat(response.text()).contains("'consistency'");
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldEchoValidRequestIdsAndReplaceUnsafeIds(TargetRole targetRole) throws IOException {
        try (ApiClient client = AGENTS.client(targetRole)) {
            for (String good : List.of("a", "5f0c1a2b3c-1d", "x".repeat(128), "{}[]<>&%00;'`$(id)", "~")) {
                assertId(client, good, good);
            }
            for (String hostile : List.of(
                    "x".repeat(129),
                    "a b",
                    "a\tb",
                    "a\"b",
                    "a\\b",
                    "\u00e9",
                    "\u00ff",
                    "",
                    "hostile level=ERROR forged=yes")) {
                assertId(client, hostile, null);
            }
        }
        assertThat(AGENTS.node(targetRole).logText()).doesNotContain("forged=yes");
    }

    private static void assertId(ApiClient client, String sent, String expected) throws IOException {
        for (String target : List.of("/keys/absent-one", "/nowhere", "/keys?limit=x")) {
            RawClient.Answer response = client.get(target, "X-Request-ID: " + sent);
            String id = response.header("X-Request-ID");
            assertThat(response.json().path("request_id").asText()).isEqualTo(id);
            if (expected == null) {
                assertThat(id).as(sent).matches("[0-9a-f]+-[0-9a-f]+").isNotEqualTo(sent);
            } else {
                assertThat(id).isEqualTo(expected);
            }
        }
        RawClient.Answer written = client.put("request-id", "x", "X-Request-ID: " + sent);
        assertThat(written.status()).isEqualTo(201);
        assertThat(written.header("X-Request-ID"))
                .matches(id -> expected == null ? id.matches("[0-9a-f]+-[0-9a-f]+") : id.equals(expected));
    }

    private static void assertBadRequestMentions(ApiClient client, String method, String target, String name)
            throws IOException {
        RawClient.Answer response = client.request(method, target, null, "X-Request-ID: p");
        assertThat(response.status())
                .as("%s %s: %s", method, target, response.text())
                .isEqualTo(400);
        assertError(response, method, "BAD_REQUEST", "p");
        if (!method.equals("HEAD")) {
            assertThat(response.json().path("error").asText()).as(target).contains(name);
        }
    }

    private static void assertError(RawClient.Answer response, String method, String code, String id) {
        assertThat(response.header("X-Request-ID")).isEqualTo(id);
        assertThat(response.header("X-Raftkv-Cluster")).isNotBlank();
        assertThat(response.header("Content-Type")).isEqualTo("application/json");
        if (method.equals("HEAD")) {
            assertThat(response.body()).isEmpty();
            assertThat(Integer.parseInt(response.header("Content-Length"))).isPositive();
            return;
        }
        assertThat(response.code()).isEqualTo(code);
        assertThat(response.json().path("error").asText()).isNotBlank();
        assertThat(response.json().path("request_id").asText()).isEqualTo(id);
        assertThat(response.text()).endsWith("}\n");
    }
}
