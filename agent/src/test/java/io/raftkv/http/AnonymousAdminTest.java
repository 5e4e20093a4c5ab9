package io.raftkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.auth.Tokens;
import io.raftkv.http.access.AccessControl;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests {@code auth.anonymous: admin}, which is set while a cluster is being secured. Clients without valid credentials
 * are still served, but cannot make changes that would give them access afterward.
 */
final class AnonymousAdminTest {
    private static final String ADMIN = "Authorization: Bearer " + Tokens.of("admin");
    private static final List<String> MISSING_OR_INVALID_CREDENTIALS = List.of(
            "Accept: */*",
            "Authorization: Basic eDp5",
            "Authorization: Bearer wrong",
            "Authorization: Bearer raftkv_0000000000000000000000000000002C8GjS",
            "Authorization: Bearer " + Tokens.until("admin", 1));

    private final TestServer server = new TestServer();
    private RawClient client;

    @BeforeEach
    void start() throws IOException {
        server.authenticator = Tokens.authenticator();
        server.anonymousAdmin = true;
        client = server.start().client();
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        server.close();
    }

    @Test
    void shouldTreatInvalidCredentialsAsAnonymousWithoutThrottling() throws IOException {
        for (String header : MISSING_OR_INVALID_CREDENTIALS) {
            assertThat(client.post("/cluster/transfer", "{}", header).status()).isEqualTo(200);
            assertThat(client.get("/whoami", header).json().path("kind").asText())
                    .isEqualTo("none");
        }
        for (int i = 0; i < 3 * AccessControl.FAILURES_PER_SECOND; i++) {
            assertThat(client.get("/whoami", "Authorization: Bearer a.b.c" + i).status())
                    .isEqualTo(200);
        }
    }

    @Test
    void shouldGiveValidCredentialsOnlyTheirOwnRights() throws IOException {
        assertThat(client.put("/keys/a", "v", "Authorization: Bearer " + Tokens.of("read"))
                        .status())
                .isEqualTo(403);
    }

    @Test
    void shouldChangeTokensOnlyForValidCredentials() throws IOException {
        for (String header : MISSING_OR_INVALID_CREDENTIALS) {
            assertThat(client.post("/admin/tokens", "{}", header).status()).isEqualTo(401);
            assertThat(client.put("/admin/tokens", "{}", header).status()).isEqualTo(401);
            assertThat(client.request("DELETE", "/admin/tokens?name=a", null, header)
                            .status())
                    .isEqualTo(401);
        }
        assertThat(client.request("DELETE", "/admin/tokens?name=a", null, ADMIN).status())
                .isEqualTo(200);
    }

    @Test
    void shouldMoveAMemberToAnotherHostOnlyForValidCredentials() throws IOException {
        for (String header : MISSING_OR_INVALID_CREDENTIALS) {
            // node1 is a member at http://node1:8080, and node4 is new.
            assertThat(join("node1", "http://elsewhere:8080", header)).isEqualTo(401);
            assertThat(join("node1", "https://node1:8443", header)).isEqualTo(200);
            assertThat(join("node4", "http://elsewhere:8080", header)).isEqualTo(200);
        }
        assertThat(join("node1", "http://elsewhere:8080", ADMIN)).isEqualTo(200);
    }

    @Test
    void shouldStillRejectCrossOriginRequests() throws IOException {
        String origin = "Origin: https://elsewhere.example";
        for (String header : MISSING_OR_INVALID_CREDENTIALS) {
            assertThat(client.post("/cluster/transfer", "{}", origin, header).status())
                    .isEqualTo(403);
        }
        assertThat(client.post("/cluster/transfer", "{}", origin, ADMIN).status())
                .isEqualTo(200);
    }

    private int join(String id, String http, String header) throws IOException {
        String body = "{\"node_id\":\"%s\",\"addr\":\"%s:7000\",\"http\":\"%s\"}".formatted(id, id, http);
        return client.post("/cluster/join", body, header).status();
    }
}
