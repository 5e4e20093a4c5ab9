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

/** HEAD is GET without the content (RFC 9110, section 9.3.2), on every answer there is. */
abstract class HeadContract {
    /** They change from one answer to the next. */
    private static final Set<String> VARY = Set.of("date", "x-request-id", "server-timing");
    /** So does the length of what reports figures. */
    private static final Set<String> REPORTS =
            Set.of("/metrics", "/stats", "/cluster/nodes", "/admin/wal", "/admin/hash");

    @RegisterExtension
    static final SharedAgents AGENTS = new SharedAgents();

    @ParameterizedTest
    @EnumSource
    void shouldRespondToHeadLikeGetWithoutBody(TargetRole targetRole) throws IOException {
        try (ApiClient client = AGENTS.client(targetRole)) {
            long revision = client.written("head-" + targetRole, "value of some length");
            client.written("head-empty-" + targetRole, "");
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
        Map<String, String> expected = compared(get, target);
        assertThat(compared(head, target)).as("%.60s", target).isEqualTo(expected);
        // Nothing is left on the connection that would be taken for the next answer.
        assertThat(client.get("/health").status()).isEqualTo(200);
    }

    private static Map<String, String> compared(RawClient.Answer response, String target) {
        Map<String, String> headers = new TreeMap<>(response.headers());
        headers.keySet().removeAll(VARY);
        if (REPORTS.contains(target)) {
            assertThat(headers.remove("content-length")).isNotNull();
        }
        if (headers.getOrDefault("content-type", "").equals("application/json") && response.status() >= 400) {
            // The request id in the body is made anew and may have grown by a digit.
            headers.remove("content-length");
        }
        return headers;
    }
}
