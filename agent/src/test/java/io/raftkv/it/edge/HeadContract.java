package io.raftkv.it.edge;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.http.RawClient;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that HEAD returns GET's status and headers without a body (RFC 9110, section 9.3.2), even for errors. */
abstract class HeadContract {
    /** The headers that differ between responses. */
    private static final Set<String> VARY = Set.of("date", "x-request-id", "server-timing");
    /** The routes whose Content-Length differs between responses, because they report statistics. */
    private static final Set<String> REPORTS =
            Set.of("/metrics", "/stats", "/cluster/nodes", "/admin/wal", "/admin/hash");

    @RegisterExtension
    static final SharedAgents AGENTS = new SharedAgents();

    @ParameterizedTest
    @EnumSource
    void shouldRespondToHeadLikeGetWithoutBody(TargetRole targetRole) throws IOException {
        try (ApiClient client = AGENTS.client(targetRole)) {
            long revision = client.putAndGetRevision("head-" + targetRole, "value of some length");
            client.putAndGetRevision("head-empty-" + targetRole, "");
            for (String target : List.of(
                    "/keys/head-" + targetRole,
                    "/keys/head-" + targetRole + "?consistency=stale",
                    "/keys/head-empty-" + targetRole,
                    "/keys/head-absent",
                    "/keys/",
                    "/keys/%zz",
                    "/keys/" + "k".repeat(4097),
                    "/keys/a?x=1",
                    "/keys?prefix=head-" + targetRole,
                    "/keys?prefix=head&values=true",
                    "/keys?limit=x",
                    "/nowhere",
                    "/batch",
                    "/health",
                    "/ready",
                    "/version",
                    "/cluster/leader",
                    "/cluster/nodes",
                    "/metrics",
                    "/stats",
                    "/admin/wal",
                    "/admin/hash",
                    "/admin/log-level")) {
                assertSame(client, target);
            }
            assertSame(client, "/keys/head-" + targetRole, "If-Match: \"1\"");
            assertSame(client, "/keys/head-" + targetRole, "If-None-Match: \"" + revision + "\"");
            assertSame(client, "/keys/head-" + targetRole, "If-Match: garbage");
            assertSame(client, "/keys/head-absent", "If-Match: *");
        }
    }

    private static void assertSame(ApiClient client, String target, String... headers) throws IOException {
        RawClient.Answer get = client.get(target, headers);
        RawClient.Answer head = client.request("HEAD", target, null, headers);
        assertThat(head.status()).as("%.60s", target).isEqualTo(get.status());
        assertThat(head.body()).isEmpty();
        Map<String, String> expected = stableHeaders(get, target);
        assertThat(stableHeaders(head, target)).as("%.60s", target).isEqualTo(expected);
        // A stray body on the connection would corrupt this next response.
        assertThat(client.get("/health").status()).isEqualTo(200);
    }

    private static Map<String, String> stableHeaders(RawClient.Answer response, String target) {
        Map<String, String> headers = new TreeMap<>(response.headers());
        headers.keySet().removeAll(VARY);
        if (REPORTS.contains(target)) {
            assertThat(headers.remove("content-length")).isNotNull();
        }
        if (headers.getOrDefault("content-type", "").equals("application/json") && response.status() >= 400) {
            // The body contains a new request ID, which may be one digit longer.
            headers.remove("content-length");
        }
        return headers;
    }
}
