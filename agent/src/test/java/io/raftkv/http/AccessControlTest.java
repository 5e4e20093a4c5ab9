package io.raftkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.Role;
import io.raftkv.api.access.Grant;
import io.raftkv.auth.Tokens;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks which credentials each HTTP route accepts when authentication is enabled. {@code tokens.issue} stores a new
 * token and returns its Authorization header.
 */
final class AccessControlTest {
    private static final String CLUSTER_TOKEN = "the-token-of-the-cluster";

    /**
     * The role that each route requires. The table deliberately duplicates the server's, so that any change fails a
     * test.
     */
    private static final Map<String, Role> REQUIRED_ROLES = Map.ofEntries(
            Map.entry("GET /keys/k", Role.READ),
            Map.entry("HEAD /keys/k", Role.READ),
            Map.entry("PUT /keys/k", Role.WRITE),
            Map.entry("DELETE /keys/k", Role.WRITE),
            Map.entry("GET /keys", Role.READ),
            Map.entry("POST /batch", Role.WRITE),
            Map.entry("GET /cluster/nodes", Role.PUBLIC),
            Map.entry("GET /cluster/leader", Role.PUBLIC),
            Map.entry("POST /cluster/hello", Role.ADMIN),
            Map.entry("POST /cluster/forward", Role.ADMIN),
            Map.entry("POST /cluster/join", Role.ADMIN),
            Map.entry("POST /cluster/remove", Role.ADMIN),
            Map.entry("POST /cluster/promote", Role.ADMIN),
            Map.entry("POST /cluster/transfer", Role.ADMIN),
            Map.entry("POST /admin/snapshot", Role.ADMIN),
            Map.entry("POST /admin/compact", Role.ADMIN),
            Map.entry("GET /admin/hash", Role.BACKUP),
            Map.entry("GET /admin/wal", Role.BACKUP),
            Map.entry("GET /admin/audit", Role.ADMIN),
            Map.entry("GET /admin/history", Role.MONITOR),
            Map.entry("GET /admin/events", Role.MONITOR),
            Map.entry("GET /admin/threads", Role.ADMIN),
            Map.entry("GET /admin/log-level", Role.ADMIN),
            Map.entry("PUT /admin/log-level", Role.ADMIN),
            Map.entry("GET /whoami", Role.MONITOR),
            Map.entry("GET /admin/config", Role.ADMIN),
            Map.entry("GET /admin/lease", Role.ADMIN),
            Map.entry("GET /admin/tokens", Role.ADMIN),
            Map.entry("POST /admin/tokens", Role.ADMIN),
            Map.entry("PUT /admin/tokens", Role.ADMIN),
            Map.entry("DELETE /admin/tokens", Role.ADMIN),
            Map.entry("GET /health", Role.PUBLIC),
            Map.entry("GET /ready", Role.PUBLIC),
            Map.entry("GET /stats", Role.PUBLIC),
            Map.entry("GET /metrics", Role.PUBLIC),
            Map.entry("GET /version", Role.PUBLIC));

    private static final List<String> OPEN_TO_MEMBERS =
            List.of("POST /cluster/hello", "POST /cluster/forward", "POST /cluster/join", "POST /cluster/remove");

    private static TestServer server;

    /** PIT runs this class repeatedly in one JVM, and a closed server cannot be restarted. */
    @BeforeAll
    static void start(@TempDir Path history) throws IOException {
        server = new TestServer();
        server.history = Optional.of(history);
        server.authenticator = Tokens.authenticator(server.tokens, CLUSTER_TOKEN);
        server.start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void shouldRequireCredentialsExactlyAsSpecified() throws IOException {
        for (var row : REQUIRED_ROLES.entrySet()) {
            RawClient.Answer response = send(row.getKey());
            if (row.getValue() == Role.PUBLIC) {
                assertThat(response.status()).as(row.getKey()).isLessThan(400);
            } else {
                assertThat(response.status()).as(row.getKey()).isEqualTo(401);
                assertThat(response.header("WWW-Authenticate")).startsWith("Bearer");
            }
        }
    }

    @Test
    void shouldGiveEachRoleExactlyItsRoutes() throws IOException {
        Map<Role, List<Role>> impliedRoles = Map.of(
                Role.MONITOR, List.of(Role.PUBLIC, Role.MONITOR),
                Role.READ, List.of(Role.PUBLIC, Role.MONITOR, Role.READ),
                Role.BACKUP, List.of(Role.PUBLIC, Role.MONITOR, Role.READ, Role.BACKUP),
                Role.WRITE, List.of(Role.PUBLIC, Role.MONITOR, Role.READ, Role.WRITE),
                Role.ADMIN, List.of(Role.values()));
        for (var role : impliedRoles.entrySet()) {
            List<String> headers = new ArrayList<>(List.of(server.tokens.issue(Grant.of(role.getKey()))));
            Role.ofJwt(role.getKey().label())
                    .ifPresent(jwt -> headers.add("Authorization: Bearer " + Tokens.of(jwt.label())));
            for (String header : headers) {
                for (var row : REQUIRED_ROLES.entrySet()) {
                    int status = send(row.getKey(), header).status();
                    assertThat(status == 403)
                            .as("%s as %s: %d", row.getKey(), role.getKey(), status)
                            .isEqualTo(!role.getValue().contains(row.getValue()));
                    assertThat(status).as(row.getKey()).isNotEqualTo(401);
                }
            }
        }
    }

    @Test
    void shouldRestrictPrefixTokenToItsKeys() throws IOException {
        String header = server.tokens.issue(new Grant(Role.WRITE, "other/"));
        for (var row : REQUIRED_ROLES.entrySet()) {
            boolean open = row.getValue() == Role.PUBLIC || row.getKey().equals("GET /whoami");
            int refusal = row.getKey().equals("POST /batch") ? 400 : 403; // the batch has an empty body
            assertThat(send(row.getKey(), header).status()).as(row.getKey()).isEqualTo(open ? 200 : refusal);
        }
    }

    /** A lagging follower applies the revocation while it catches up for the linearizable read. */
    @Test
    void shouldRejectReadWhenTokenIsRevokedWhileWaiting() throws IOException {
        try (TestServer behind = new TestServer()) {
            behind.authenticator = Tokens.authenticator(behind.tokens);
            behind.kv.set("k", "written after the revocation");
            behind.kv.before = () -> CompletableFuture.runAsync(behind.tokens::revokeAll);
            behind.start();
            try (RawClient client = behind.client()) {
                for (String target : List.of("/keys/k", "/keys/absent", "/keys")) {
                    assertThat(client.get(target, behind.tokens.issue(Grant.of(Role.READ)))
                                    .status())
                            .isEqualTo(401);
                }
            }
        }
    }

    @Test
    void shouldRejectAWaitingReadOnlyIfItsTokenLosesAGrant() throws IOException {
        Grant used = new Grant(Role.READ, "k");
        Grant other = new Grant(Role.READ, "other/");
        try (TestServer behind = new TestServer()) {
            behind.authenticator = Tokens.authenticator(behind.tokens);
            behind.kv.set("k", "v");
            behind.start();
            String header = behind.tokens.issue(used);
            try (RawClient client = behind.client()) {
                behind.kv.before = () -> CompletableFuture.runAsync(() -> behind.tokens.setAllGrants(used, other));
                assertThat(client.get("/keys/k", header).status()).isEqualTo(200);

                behind.kv.before = () -> CompletableFuture.runAsync(() -> behind.tokens.setAllGrants(other));
                assertThat(client.get("/keys/k", header).status()).isEqualTo(401);
            }
        }
    }

    @Test
    void shouldThrottleJwtGuessingWithoutLockingOutValidClients() throws IOException {
        try (TestServer guessedAt = new TestServer()) {
            guessedAt.authenticator = Tokens.authenticator(guessedAt.tokens);
            guessedAt.start();
            try (RawClient client = guessedAt.client()) {
                String known = "Authorization: Bearer " + Tokens.of("read");
                client.get("/whoami", known);

                int status = 401;
                for (int i = 0; i < 20_000 && status == 401; i++) {
                    status = client.get("/whoami", known + i).status();
                }

                assertThat(status).isEqualTo(429);
                assertThat(client.get("/whoami", known).status()).isEqualTo(200);
                assertThat(client.get("/whoami", guessedAt.tokens.issue(Grant.of(Role.READ)))
                                .status())
                        .isEqualTo(200);
            }
        }
    }

    @Test
    void shouldRestrictClusterTokenToMemberRoutes() throws IOException {
        for (var row : REQUIRED_ROLES.entrySet()) {
            int status =
                    send(row.getKey(), "Authorization: Bearer " + CLUSTER_TOKEN).status();
            boolean open = row.getValue() == Role.PUBLIC || OPEN_TO_MEMBERS.contains(row.getKey());
            assertThat(status == 403).as(row.getKey() + ": " + status).isEqualTo(!open);
        }
    }

    @Test
    void shouldRefuseBeforeReadingTheBodyOrTouchingTheData() throws IOException {
        int before = server.kv.writes;
        try (RawClient client = server.client()) {
            client.send("PUT /keys/k HTTP/1.1\r\nHost: x\r\nContent-Length: 1000000\r\n\r\n");
            assertThat(client.answer(false).status()).isEqualTo(401);
        }
        assertThat(server.kv.writes).isEqualTo(before);
    }

    @Test
    void shouldCompareTokensCaseSensitivelyOnAReusedConnection() throws IOException {
        String header = server.tokens.issue(Grant.of(Role.READ));
        try (RawClient client = server.client()) {
            assertThat(client.get("/keys", header).status()).isEqualTo(200);
            assertThat(client.get("/keys", header).status()).isEqualTo(200);

            assertThat(client.get("/keys", header.toUpperCase(Locale.ROOT)).status())
                    .isEqualTo(401);
        }
    }

    @Test
    void shouldExportEveryDocumentedFailureReason() throws IOException {
        String metrics = send("GET /metrics").text();

        for (String reason : List.of("missing", "bad_token", "expired", "forbidden")) {
            assertThat(metrics).contains("kvstore_auth_failures_total{reason=\"" + reason + "\"}");
        }
    }

    @Test
    void shouldRequireAuthForNonPublicStatsAndMetrics() throws IOException {
        try (TestServer secured = new TestServer()) {
            secured.authenticator = Tokens.authenticator(secured.tokens);
            secured.publicStats = false;
            secured.start();
            try (RawClient client = secured.client()) {
                assertThat(client.get("/stats").status()).isEqualTo(401);
                assertThat(client.get("/stats", "Authorization: Bearer " + Tokens.of("read"))
                                .status())
                        .isEqualTo(200);
                assertThat(client.get("/metrics").status()).isEqualTo(401);
                assertThat(client.get("/metrics", secured.tokens.issue(Grant.of(Role.MONITOR)))
                                .status())
                        .isEqualTo(200);
            }
        }
    }

    private static RawClient.Answer send(String row, String... headers) throws IOException {
        String method = row.substring(0, row.indexOf(' '));
        String path = row.substring(method.length() + 1);
        try (RawClient client = server.client()) {
            return client.request(method, path, method.equals("GET") ? null : new byte[0], headers);
        }
    }
}
