package io.raftkv.it.consul;

import static io.raftkv.it.consul.ConsulClient.step;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.http.RawClient.Answer;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** RaftKV's own limits, and the interaction with the native API. */
interface RaftKvOnlyContract extends ConsulFixture {

    @Test
    default void shouldShareKeysWithNativeApi() {
        String key = newKey();
        String bearer = "Authorization: Bearer " + client().token();
        Answer put = client().send("PUT /keys/" + key + "?ttl=1h", "native", bearer);
        client().send("PUT /keys/" + key + "%FF", "not UTF-8", bearer);
        assertThat(put.header("ETag")).isEqualTo("\"%d\"", client().index(key));
        assertThat(client().names(key + "?keys")).containsExactly(key);
        assertThat(client().value(key + "%FF")).isEqualTo("not UTF-8");

        client().put(key + "?flags=7", "consul");
        Answer read = client().send("GET /keys/" + key, "", bearer);
        assertThat(read.text()).isEqualTo("consul");
        assertThat(read.headers()).containsEntry("x-raftkv-flags", "7").doesNotContainKey("x-raftkv-expires-in");
    }

    @Test
    default void shouldRespectNativeLock() {
        String key = newKey();
        String bearer = "Authorization: Bearer " + client().token();
        String id = client().send("POST /sessions?ttl=60s", "", bearer)
                .json()
                .get("session")
                .asText();
        client().send("PUT /keys/" + key + "?session=" + id, "v", bearer);
        assertThat(client().put(key + "?acquire=" + client().createSession(""), ""))
                .isFalse();
        assertThat(client().session(client().entry(key).get("Session").asText()).toString())
                .contains("\"LockDelay\":0,\"Behavior\":\"delete\"");
    }

    @Test
    default void shouldNotBlockOnAnIndexFarAheadOfTheCluster() {
        String key = newKey();
        client().put(key, "v");
        client().expect(200, "GET /v1/kv/" + key + "?index=18446744073709551615");
        client().expect(404, "GET /v1/kv/" + key + "/?recurse&index=999999999999999");
        client().expect(200, "GET /v1/session/list?index=999999999999999");
    }

    @Test
    default void shouldReturnEmptyEntryForGetOrEmpty() {
        String key = newKey();
        assertThat(client().transact(200, step("get-or-empty", key))
                        .at("/Results/0/KV")
                        .toString()
                        .replace('"', '\''))
                .isEqualTo("{'LockIndex':0,'Key':'%s','Flags':0,'Value':null,'CreateIndex':0,'ModifyIndex':0}", key);
    }

    @Test
    default void shouldRejectOversizedRequestsWithoutChanges() {
        String key = newKey();
        String large = "x".repeat((1 << 20) + 4);
        String longKey = key + "k".repeat(4096);
        assertThat(List.of(
                        client().expect(413, "PUT /v1/kv/" + key, large),
                        client().expect(413, "PUT /v1/kv/" + longKey),
                        client().expect(413, "GET /v1/kv/" + longKey),
                        client().expect(413, "PUT /v1/kv/" + longKey.repeat(8)),
                        client().expect(413, "PUT /v1/txn", "[" + step("set", longKey) + "]"),
                        client().expect(413, "PUT /v1/txn", "[" + step("set", key, "'Value':'" + large + "'") + "]"),
                        client().expect(413, "PUT /v1/txn", "[".repeat(100_000)),
                        client().expect(413, "PUT /v1/session/create", "{'a':[" + "{},".repeat(100_000) + "{}]}")))
                .allSatisfy(response -> assertThat(response.text()).contains("too large"));
        client().expect(404, "GET /v1/kv/" + key + "?keys");
    }

    @Test
    default void shouldDeleteLargePrefixInPartsButNotInTransaction() {
        String key = newKey();
        // A transaction can affect at most 10,000 keys by prefix.
        String batch = IntStream.rangeClosed(0, 10_000)
                .mapToObj(i -> "{'op':'put','key':'" + key + "/" + i + "','value':''}")
                .collect(Collectors.joining(",", "{'operations':[", "]}"));
        client().send("POST /batch", batch, "Authorization: Bearer " + client().token());
        client().transact(409, step("delete-tree", key));
        client().transact(409, step("get-tree", key));
        assertThat(client().names(key + "?keys")).hasSize(10_001);
        assertThat(client().delete(key + "?recurse")).isTrue();
        client().expect(404, "GET /v1/kv/" + key + "?keys");
    }
}
