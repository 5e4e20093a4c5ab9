package io.raftkv.it.consul;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.http.RawClient.Answer;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Sessions and locks. */
interface SessionContract extends ConsulFixture {

    @Test
    default void shouldCreateListRenewAndDestroySessionWithDefaults() {
        String node = client().expect(200, "GET /v1/agent/self")
                .json()
                .at("/Config/NodeName")
                .asText();
        String id = client().createSession("");
        JsonNode session = client().session(id);
        assertThat(UUID.fromString(id)).hasToString(id);
        assertThat(session.toString().replace('"', '\''))
                .startsWith("{'ID':'" + id + "','Name':'','Node':'" + node + "','LockDelay':15000000000,")
                .contains("'Behavior':'release','TTL':'','NodeChecks':['serfHealth'],'ServiceChecks':null");
        assertThat(client().expect(200, "GET /v1/session/list").json()).contains(session);
        assertThat(client().expect(200, "GET /v1/session/node/" + node).json()).contains(session);
        assertThat(client().expect(200, "GET /v1/session/node/other").json()).isEmpty();
        assertThat(client().expect(200, "PUT /v1/session/renew/" + id).json()).containsExactly(session);

        client().destroySession(id);
        client().destroySession(id);
        assertThat(client().expect(200, "GET /v1/session/info/" + id).json()).hasToString("[]");
        client().expect(404, "PUT /v1/session/renew/" + id);
        client().expect(raftKvOrConsul(404, 500), "PUT /v1/session/renew/not-an-id");
    }

    @Test
    default void shouldMatchFieldsInAnyCase() {
        JsonNode session = client().session(client().createSession(
                        "{'name':'n','ttl':'15.0s','behavior':'delete','checks':[],'Node':null,'Unknown':1}"));
        assertThat(Stream.of("Name", "TTL", "Behavior")
                        .map(field -> session.get(field).asText()))
                .containsExactly("n", "15.0s", "delete");
    }

    @Test
    default void shouldParseLockDelayAsDurationSecondsOrNanoseconds() {
        Map.of("'0.001s'", 1_000_000L, "999", 999_000_000_000L, "1000", 1000L, "'0s'", 0L)
                .forEach((sent, nanos) -> {
                    String id = client().createSession("{'LockDelay':" + sent + "}");
                    assertThat(client().session(id).get("LockDelay").asLong()).isEqualTo(nanos);
                });
    }

    /** RaftKV keeps 1,024 bytes, which hold 341 three-byte characters. */
    @Test
    default void shouldTruncateLongName() {
        String id = client().createSession("{'Name':'" + "€".repeat(400) + "'}");
        assertThat(client().session(id).get("Name").asText()).isEqualTo("€".repeat(raftKvOrConsul(341, 400)));
    }

    @Test
    default void shouldRejectInvalidSession() {
        String create = "PUT /v1/session/create";
        for (String ttl : List.of("999ms", "24h1s", "-10s")) {
            assertThat(client().expect(500, create, "{'TTL':'" + ttl + "'}").text())
                    .startsWith("Invalid Session TTL");
        }
        for (String body : List.of("{", "[]", "{'TTL':10}", "{'LockDelay':'soon'}")) {
            client().expect(400, create, body);
        }
        for (String body : List.of(
                "{'TTL':'soon'}",
                "{'Behavior':'keep'}",
                "{'Node':'other'}",
                "{'Checks':['web']}",
                "{'NodeChecks':['web']}",
                "{'ServiceChecks':[{'ID':'web'}]}")) {
            client().expect(raftKvOrConsul(400, 500), create, body);
        }
    }

    @Test
    default void shouldGiveAdvisoryLockToOneSession() {
        String key = newKey();
        String first = client().createSession("");
        String second = client().createSession("");
        assertThat(client().put(key + "?acquire=" + first, "a")).isTrue();
        assertThat(client().put(key + "?acquire=" + first, "b")).isTrue();
        assertThat(client().put(key + "?acquire=" + second, "c")).isFalse();
        assertThat(client().put(key + "?release=" + second, "d")).isFalse();
        assertThat(client().value(key)).isEqualTo("b");
        assertThat(client().put(key + "?release=" + first, "")).isTrue();
        assertThat(client().value(key)).isEmpty();
        assertThat(client().put(key + "?acquire=" + second, "e")).isTrue();
        assertThat(client().entry(key).get("LockIndex").asInt()).isEqualTo(2);

        assertThat(client().put(key, "f")).isTrue();
        assertThat(client().entry(key).get("Session").asText()).isEqualTo(second);
        assertThat(client().entry(key).get("LockIndex").asInt()).isEqualTo(raftKvOrConsul(2, 0));
        assertThat(client().delete(key)).isTrue();
        assertThat(client().put(key + "?acquire=" + first, "g")).isTrue();
    }

    @Test
    default void shouldRejectLockOfDestroyedOrUnknownSession() {
        String ended = client().createSession("");
        client().destroySession(ended);
        String foreign = "00000000" + client().createSession("").substring(8);
        for (String id : List.of(ended, foreign)) {
            assertThat(client().expect(500, "PUT /v1/kv/" + newKey() + "?acquire=" + id)
                            .text())
                    .startsWith("invalid session");
        }
    }

    @Test
    default void shouldReleaseKeyAndDelayNextLockWhenSessionIsDestroyed() {
        String key = newKey();
        String holder = client().createSession("{'LockDelay':'60s'}");
        String acquire = key + "?acquire=" + client().createSession("");
        client().put(key + "?flags=3304740253564472344&acquire=" + holder, "v");
        CompletableFuture<Answer> change = client().nextChange(key);
        client().destroySession(holder);

        JsonNode released = change.join().json().get(0);
        assertThat(released.has("Session")).isFalse();
        assertThat(released.get("Flags").asLong()).isEqualTo(3304740253564472344L);
        assertThat(released.get("Value").asText()).isEqualTo("dg==");
        assertThat(client().put(acquire, "")).isFalse();
        assertThat(client().put(key, "w")).isTrue();
        assertThat(client().delete(key)).isTrue();
        assertThat(client().put(acquire, "")).isFalse();
    }
}
