package io.raftkv.it.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.http.RawClient.Answer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Indexes and blocking queries. A query that blocks by mistake fails with the client's timeout. */
interface BlockingQueryContract extends ConsulFixture {

    @Test
    default void shouldWakeOnCreationChangeAndDeletion() {
        String key = newKey();
        for (String value : List.of("created", "changed")) {
            CompletableFuture<Answer> change = client().nextChange(key + "?raw");
            client().put(key, value);
            assertThat(change.join().text()).isEqualTo(value);
        }
        CompletableFuture<Answer> deletion = client().nextChange(key);
        client().delete(key);
        assertThat(deletion.join().status()).isEqualTo(404);
    }

    @Test
    default void shouldWakeListOnlyForItsPrefixIncludingDeletionOfOlderKey() {
        String key = newKey();
        client().put(key + "/old", "v");
        client().put(key + "/new", "v");
        long index = client().index(key + "?recurse");
        CompletableFuture<Answer> change = client().nextChange(key + "?recurse");
        client().put(newKey(), "v");
        client().put(key + "/new", "v");
        assertThat(client().index(key + "?recurse&wait=0.1s500us&index=" + index))
                .isEqualTo(index);
        assertThat(change).isNotDone();

        client().delete(key + "/old");
        assertThat(change.join().json().findValuesAsText("Key")).containsExactly(key + "/new");
        long afterFirst = client().index(key + "?recurse");
        assertThat(afterFirst).isGreaterThan(index);
        client().delete(key + "/new");
        assertThat(client().index(key + "?recurse")).isGreaterThan(afterFirst);
    }

    @Test
    default void shouldNotBlockIfTheIndexIsMissingOrOutdated() {
        String key = newKey();
        client().put(key, "v");
        for (String query : List.of("?wait=1h", "?index=0", "?index=1&wait=1m30s", "?index=1&stale")) {
            client().expect(200, "GET /v1/kv/" + key + query);
        }
    }

    @Test
    default void shouldChangeIndexOfMissingKeyOnlyWithThatKey() {
        String key = newKey();
        long index = client().index(key);
        client().put(newKey(), "v");
        assertThat(client().index(key) == index).isEqualTo(raftKvOrConsul(true, false));
    }
}
