package io.raftkv.ctl.programs;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.it.cluster.TestResponse;
import java.io.IOException;

/** A lock's holder and acquisition count. Two readings are equal only if the lock was held throughout. */
record HeldLock(String key, String session, long createIndex, long lockIndex) {
    static HeldLock read(ConsulEndpoint endpoint, String key) throws IOException {
        TestResponse response = endpoint.get("/v1/kv/" + key);
        assertThat(response.status()).as("%s: %s", key, response.text()).isEqualTo(200);
        JsonNode entry = response.json().path(0);
        assertThat(entry.path("Session").asText()).as("the holder of %s", key).isNotEmpty();
        return new HeldLock(
                key,
                entry.path("Session").asText(),
                entry.path("CreateIndex").asLong(),
                entry.path("LockIndex").asLong());
    }

    String renewalPath() {
        return "/v1/session/renew/" + session;
    }
}
