package io.raftkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.Role;
import io.raftkv.api.access.Grant;
import io.raftkv.auth.Tokens;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests {@code /sessions} and the {@code ttl} and {@code session} parameters. A session is like an etcd lease. */
final class SessionRouteTest {
    private final TestServer server = new TestServer();
    private RawClient client;

    @AfterEach
    void stop() throws IOException {
        client.close();
        server.close();
    }

    @Test
    void shouldOpenRenewShowAndCloseASession() throws IOException {
        client = server.start().client();

        RawClient.Answer opened = client.post("/sessions?ttl=10s&name=w%C3%A4b", "");

        assertThat(opened.status()).isEqualTo(201);
        assertThat(opened.text()).isEqualTo("{\"session\":\"1\",\"ttl_ms\":10000}\n");
        assertThat(client.put("/sessions?session=1", "").text()).isEqualTo(opened.text());
        assertThat(client.get("/sessions?session=1").json().path("name").asText())
                .isEqualTo("w\u00e4b");
        assertThat(client.request("DELETE", "/sessions?session=1", null).status())
                .isEqualTo(204);
        for (String method : List.of("GET", "PUT", "DELETE")) {
            assertThat(client.request(method, "/sessions?session=1", null).code())
                    .isEqualTo("SESSION_LOST");
        }
        assertThat(client.put("/keys/a?session=1", "v").code()).isEqualTo("SESSION_LOST");
    }

    @Test
    void shouldListSessionsPageByPage() throws IOException {
        client = server.start().client();
        for (int i = 0; i < 3; i++) {
            client.post("/sessions", "");
        }

        JsonNode first = client.get("/sessions?limit=2").json();
        JsonNode second = client.get("/sessions?limit=2&after=2").json();

        assertThat(first.findValuesAsText("session")).containsExactly("1", "2");
        assertThat(first.path("has_more").asBoolean()).isTrue();
        assertThat(second.findValuesAsText("session")).containsExactly("3");
        assertThat(second.findValuesAsText("ttl_ms")).containsExactly("30000");
        assertThat(second.path("has_more").asBoolean()).isFalse();
    }

    @Test
    void shouldShowKeyTtlOrSession() throws IOException {
        client = server.start().client();
        client.post("/sessions", "");
        client.put("/keys/a?ttl=1500ms", "v");
        client.post("/batch", "{\"operations\":[{\"op\":\"put\",\"key\":\"b\",\"value\":\"v\",\"session\":\"1\"}]}");
        client.put("/keys/c", "v");

        assertThat(client.get("/keys/a").header("X-Raftkv-Expires-In")).isEqualTo("2");
        assertThat(client.get("/keys/b").header("X-Raftkv-Session")).isEqualTo("1");
        assertThat(client.get("/keys/c").headers()).doesNotContainKeys("x-raftkv-expires-in", "x-raftkv-session");
        JsonNode listed = client.get("/keys?values=true").json();
        assertThat(listed.findValuesAsText("expires_in_ms")).containsExactly("1500");
        assertThat(listed.findValuesAsText("session")).containsExactly("1");
    }

    @Test
    void shouldRejectInvalidTtlWithoutWriting() throws IOException {
        client = server.start().client();

        for (String ttl : List.of("30", "0", "999ms", "367d", "-1s", "", "99999999999999999999d")) {
            assertThat(badRequestMessage(client.put("/keys/a?ttl=" + ttl, "v")))
                    .as(ttl)
                    .isEqualTo("query parameter 'ttl' must be a duration from 1s to 366d, such as 30s or 5m");
        }
        assertThat(badRequestMessage(client.put("/keys/a?ttl=1m&session=1", "v")))
                .contains("cannot be combined with a session");
        assertThat(badRequestMessage(client.put("/keys/a?session=null", "v")))
                .contains("a session ID returned by POST /sessions");
        assertThat(badRequestMessage(client.post("/sessions?ttl=11m", ""))).contains("from 1s to 10m");
        assertThat(badRequestMessage(client.post("/sessions", "{\"TTL\":\"10s\"}")))
                .contains("accepts no body");
        assertThat(badRequestMessage(client.post("/sessions?name=a%0Ab", ""))).contains("one line");
        assertThat(badRequestMessage(client.put("/sessions", ""))).contains("'session' is missing");
        assertThat(badRequestMessage(
                        client.post("/batch", "{\"operations\":[{\"op\":\"delete\",\"key\":\"a\",\"ttl\":\"1m\"}]}")))
                .startsWith("operations[0] is a delete");
        assertThat(server.kv.writes).isZero();
    }

    @Test
    void shouldRestrictSessionToItsOwner() throws IOException {
        server.authenticator = Tokens.authenticator(server.tokens);
        client = server.start().client();
        String billing = server.tokens.issue(new Grant(Role.WRITE, "billing/"));
        String wages = server.tokens.issue("wages", new Grant(Role.WRITE, "wages/"));
        client.post("/sessions", "", billing);

        for (String method : List.of("GET", "PUT", "DELETE")) {
            assertThat(client.request(method, "/sessions?session=1", null, wages)
                            .code())
                    .isEqualTo("SESSION_LOST");
        }
        assertThat(client.put("/keys/wages/a?session=1", "v", wages).code()).isEqualTo("SESSION_LOST");
        assertThat(client.get("/sessions", wages).json().path("sessions")).isEmpty();
        assertThat(client.put("/keys/wages/a?session=1", "v", billing).code()).isEqualTo("FORBIDDEN");
        assertThat(client.put("/keys/billing/a?session=1", "v", billing).status())
                .isEqualTo(201);
        assertThat(client.request("DELETE", "/sessions?session=1", null, server.tokens.issue(Grant.of(Role.WRITE)))
                        .status())
                .isEqualTo(204);
    }

    @Test
    void shouldLetTokenRenewButNotCloseSessionOpenedBeforeAuthWasEnabled() throws IOException {
        server.authenticator = Tokens.authenticator(server.tokens);
        server.anonymousAdmin = true;
        client = server.start().client();
        String billing = server.tokens.issue(new Grant(Role.WRITE, "billing/"));
        client.post("/sessions", "");

        assertThat(client.put("/sessions?session=1", "", billing).status()).isEqualTo(200);
        assertThat(client.request("DELETE", "/sessions?session=1", null, billing)
                        .code())
                .isEqualTo("FORBIDDEN");
    }

    private static String badRequestMessage(RawClient.Answer response) {
        assertThat(response.status()).as(response.text()).isEqualTo(400);
        return response.json().path("error").asText();
    }
}
