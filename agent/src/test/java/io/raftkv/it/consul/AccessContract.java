package io.raftkv.it.consul;

import static io.raftkv.it.consul.ConsulClient.step;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tokens and prefix permissions. */
interface AccessContract extends ConsulFixture {

    @Test
    default void shouldAcceptTokenInParameterOrAuthorizationHeader() {
        String key = newKey();
        String token = clientFor(key).token();
        ConsulClient anonymous = client().withToken("");
        assertThat(anonymous.put(key + "?token=" + token, "a")).isTrue();
        anonymous.send("PUT /v1/kv/" + key, "b", "Authorization: Bearer " + token);
        assertThat(anonymous.get(key + "?raw&token=" + token).text()).isEqualTo("b");
    }

    @Test
    default void shouldRejectMissingAndUnknownTokenWith403() {
        for (String request : List.of(
                "GET /v1/kv/a", "PUT /v1/kv/a", "DELETE /v1/kv/a", "PUT /v1/session/create", "GET /v1/agent/self")) {
            assertThat(client().withToken("").expect(403, request).text()).startsWith("Permission denied");
            assertThat(client().withToken("unknown").expect(403, request).text())
                    .isEqualTo("ACL not found");
        }
        client().withToken("").expect(raftKvOrConsul(403, 404), "GET /v1/kv/a?recurse");
    }

    @Test
    default void shouldConfineTokenToItsPrefix() {
        String key = newKey();
        ConsulClient limited = clientFor(key + "/");
        String session = limited.createSession("");
        String path = " /v1/kv/" + key;
        assertThat(limited.put(key + "/a?acquire=" + session, "v")).isTrue();
        for (String request : List.of(
                "GET" + path,
                "PUT" + path,
                "PUT" + path + "?acquire=" + session,
                "PUT" + path + "?release=" + session,
                "DELETE" + path,
                "DELETE" + path + "?recurse")) {
            assertThat(limited.expect(403, request).text()).startsWith("Permission denied");
        }
        JsonNode denied = limited.transact(409, step("delete", key + "/a"), step("set", key));
        assertThat(denied.findValuesAsText("OpIndex")).containsExactly("1");
        assertThat(denied.findValuesAsText("What")).containsExactly("Permission denied");
        limited.transact(raftKvOrConsul(409, 200), step("get-tree", key));
        limited.expect(raftKvOrConsul(200, 403), "GET /v1/agent/self");
        assertThat(client().names(key + "?keys")).containsExactly(key + "/a");
    }

    @Test
    default void shouldOmitUnreadableKeysFromLists() {
        String key = newKey();
        ConsulClient limited = clientFor(key + "/");
        client().put(key + "/own", "v");
        client().put(key + "-other", "v");
        String filtered = "X-Consul-Results-Filtered-By-ACLs";
        assertThat(limited.names("?keys")).containsExactly(key + "/own");
        assertThat(limited.list(key + "?recurse").findValuesAsText("Key")).containsExactly(key + "/own");
        assertThat(limited.expect(404, "GET /v1/kv/" + key + "-?recurse").header(filtered))
                .isEqualTo(raftKvOrConsul("true", null));
        assertThat(limited.get(key + "/?recurse").header(filtered)).isNull();
        assertThat(limited.index(key + "?recurse")).isEqualTo(client().index(key + raftKvOrConsul("/own", "-other")));
    }

    @Test
    default void shouldDenyOtherTokensASessionUnlikeConsul() {
        String key = newKey();
        String id = clientFor(key).createSession("");
        ConsulClient other = clientFor(key);
        assertThat(other.session(id).isMissingNode()).isEqualTo(raftKvOrConsul(true, false));
        other.expect(raftKvOrConsul(500, 200), "PUT /v1/kv/" + key + "?acquire=" + id);
        other.expect(raftKvOrConsul(404, 200), "PUT /v1/session/renew/" + id);
        other.expect(raftKvOrConsul(403, 200), "PUT /v1/session/destroy/" + id);
        client().destroySession(id);
        assertThat(client().session(id).isMissingNode()).isTrue();
    }
}
