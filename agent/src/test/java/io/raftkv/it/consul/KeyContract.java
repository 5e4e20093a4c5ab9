package io.raftkv.it.consul;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.http.RawClient.Answer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Reads and writes through {@code /v1/kv/}. */
interface KeyContract extends ConsulFixture {

    @Test
    default void shouldStoreValueAndUnsignedFlags() {
        String key = newKey();
        assertThat(client().put(key + "?flags=18446744073709551615", "v")).isTrue();
        Answer response = client().get(key);
        String index = response.header("X-Consul-Index");
        assertThat(response.json().toString().replace('"', '\''))
                .isEqualTo(
                        "[{'LockIndex':0,'Key':'%s','Flags':18446744073709551615,'Value':'dg==','CreateIndex':%s,'ModifyIndex':%s}]",
                        key, index, index);
        assertThat(response.headers())
                .containsEntry("content-type", "application/json")
                .containsEntry("x-consul-knownleader", "true")
                .containsEntry("x-consul-lastcontact", "0");
        assertThat(client().value(key)).isEqualTo("v");

        client().put(key, "");
        JsonNode emptied = client().entry(key);
        assertThat(emptied.get("Value").isNull()).isTrue();
        assertThat(emptied.get("Flags").asText()).isEqualTo("0");
        assertThat(emptied.get("CreateIndex").asText()).isEqualTo(index);
        assertThat(emptied.get("ModifyIndex").asLong()).isGreaterThan(Long.parseLong(index));
    }

    @Test
    default void shouldReturnEmpty404WithIndexForMissingKey() {
        for (String query : List.of("", "?raw", "?recurse", "?keys", "?stale")) {
            Answer response = client().expect(404, "GET /v1/kv/" + newKey() + query);
            assertThat(response.body()).isEmpty();
            assertThat(Long.parseLong(response.header("X-Consul-Index"))).isPositive();
        }
    }

    @Test
    default void shouldListInByteOrderAndCutNamesAtSeparator() {
        String key = newKey();
        List<String> all = List.of(key + "/B", key + "/a/1", key + "/a/2", key + "/é", key + "x");
        List.of("x", "/%C3%A9", "/a/2", "/a/1", "/B").forEach(suffix -> client().put(key + suffix, "v"));

        assertThat(client().list(key + "?recurse=false&raw").findValuesAsText("Key"))
                .isEqualTo(all);
        assertThat(client().names(key + "?recurse&keys")).isEqualTo(all);
        assertThat(client().names(key + "/?keys&separator=/")).containsExactly(key + "/B", key + "/a/", key + "/é");
        assertThat(client().names(key + "?keys&seperator=/")).containsExactly(key + "/", key + "x");
    }

    @Test
    default void shouldDecodeKeyOnce() {
        String key = newKey();
        client().put(key + "%2Fa+b%20%2541%3F", "v");
        assertThat(client().names(key + "?keys")).containsExactly(key + "/a+b %41?");
    }

    @Test
    default void shouldWriteOnlyAtExpectedIndex() {
        String key = newKey();
        assertThat(client().put(key + "?cas=1", "a")).isFalse();
        assertThat(client().put(key + "?cas=0", "b")).isTrue();
        assertThat(client().put(key + "?cas=0", "c")).isFalse();
        long index = client().index(key);
        assertThat(client().put(key + "?cas=" + index, "d")).isTrue();
        assertThat(client().put(key + "?cas=" + index, "e")).isFalse();
        assertThat(client().delete(key + "?cas=" + index)).isFalse();
        assertThat(client().delete(key + "?cas=0")).isFalse();
        assertThat(client().value(key)).isEqualTo("d");
        assertThat(client().delete(key + "?cas=" + client().index(key))).isTrue();
        client().expect(404, "GET /v1/kv/" + key);
        assertThat(client().delete(key + "?cas=" + index)).isTrue();
    }

    @Test
    default void shouldDeletePrefixOnlyWithRecurse() {
        String key = newKey();
        List.of("/a", "/b/c", "x").forEach(suffix -> client().put(key + suffix, "v"));
        assertThat(client().delete(key + "/")).isTrue();
        assertThat(client().names(key + "?keys")).hasSize(3);
        assertThat(client().delete(key + "/?recurse")).isTrue();
        assertThat(client().names(key + "?keys")).containsExactly(key + "x");
        assertThat(client().delete("?recurse")).isTrue();
        assertThat(client().names("?keys")).isEmpty();
    }

    @Test
    default void shouldKeepIndexIfPutChangesNothing() {
        String key = newKey();
        client().put(key, "v");
        long index = client().index(key);
        assertThat(client().put(key, "v")).isTrue();
        assertThat(client().index(key)).isEqualTo(index);
        client().put(key + "?flags=1", "v");
        assertThat(client().index(key)).isGreaterThan(index);
    }
}
