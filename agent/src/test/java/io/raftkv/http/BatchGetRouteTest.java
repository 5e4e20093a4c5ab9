package io.raftkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class BatchGetRouteTest {
    private final TestServer server = new TestServer();

    @BeforeEach
    void start() throws IOException {
        server.kv.views = server.transactions;
        server.start();
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void shouldReturnKeysInRequestOrderWithNullForMissingKeys() throws IOException {
        server.transactions.set("a", "1");
        server.transactions.set("b", "2");

        JsonNode response = batchGet("", "{'keys':['b','absent','a','b']}").json();

        assertThat(response.path("keys"))
                .extracting(key -> key.path("value").textValue())
                .containsExactly("2", null, "1", "2");
        assertThat(response.at("/keys/1").isNull()).isTrue();
        assertThat(response.path("revision")).isEqualTo(response.at("/keys/0/revision"));
        assertThat(batchGet("", "{'keys':['YQ=='],'key_encoding':'base64'}")
                        .json()
                        .at("/keys/0/key")
                        .asText())
                .isEqualTo("a");
        assertThat(server.transactions.openViews()).isZero();
    }

    @Test
    void shouldNeedALeaderUnlessStaleDataIsAcceptable() throws IOException {
        server.kv.before = () -> CompletableFuture.failedFuture(new ApiException(ErrorCode.NO_LEADER, "no leader"));

        assertThat(batchGet("", "{'keys':['a']}").status()).isEqualTo(503);
        assertThat(batchGet("?consistency=stale", "{'keys':['a']}").status()).isEqualTo(200);
    }

    @Test
    void shouldRejectMalformedRequests() throws IOException {
        for (String body : List.of(
                "{}",
                "{'keys':[]}",
                "{'keys':[null]}",
                "{'keys':['']}",
                "{'keys':[1]}",
                "{'key':['a']}",
                "{'keys':['!'],'key_encoding':'base64'}")) {
            assertThat(batchGet("", body).status()).as(body).isEqualTo(400);
        }
    }

    /** A request may name 1,000 keys, and its response is limited to about 8 MiB. */
    @Test
    void shouldLimitTheNumberOfKeysAndTheResponseSize() throws IOException {
        server.transactions.set("large", "x".repeat(1 << 20));

        assertThat(batchGetRepeated("a", 1000).status()).isEqualTo(200);
        assertThat(batchGetRepeated("a", 1001).status()).isEqualTo(413);
        assertThat(batchGetRepeated("large", 8).status()).isEqualTo(200);
        assertThat(batchGetRepeated("large", 9).status()).isEqualTo(413);
    }

    private RawClient.Answer batchGetRepeated(String key, int count) throws IOException {
        return batchGet("", "{'keys':" + Collections.nCopies(count, "'" + key + "'") + "}");
    }

    private RawClient.Answer batchGet(String query, String body) throws IOException {
        try (RawClient client = server.client()) {
            return client.post("/batch/get" + query, body.replace('\'', '"'));
        }
    }
}
