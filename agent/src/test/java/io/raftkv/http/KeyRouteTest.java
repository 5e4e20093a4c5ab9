package io.raftkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.command.Bytes;
import io.raftkv.node.ReadConsistency;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class KeyRouteTest {
    private static final TestServer SERVER = new TestServer();

    @BeforeAll
    static void start() throws IOException {
        SERVER.start();
    }

    @AfterAll
    static void stop() {
        SERVER.close();
    }

    @Test
    void shouldReturnTheBytesThatWerePut() throws IOException {
        byte[] value = new byte[256];
        for (int i = 0; i < value.length; i++) {
            value[i] = (byte) i;
        }
        try (RawClient client = SERVER.client()) {
            RawClient.Answer put = client.request("PUT", "/keys/bytes", value);
            assertThat(put.status()).isEqualTo(201);
            RawClient.Answer get = client.get("/keys/bytes");
            assertThat(get.status()).isEqualTo(200);
            assertThat(get.body()).isEqualTo(value);
            assertThat(get.header("ETag")).isEqualTo(put.header("ETag")).matches("\"[1-9][0-9]*\"");
            assertThat(get.header("X-Raftkv-Cluster")).isEqualTo("c0ffee/1");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "Content-Type: multipart/form-data; boundary=x, 415",
        "Content-Encoding: gzip, 415",
        "Content-Encoding: identity, 201",
        "Content-Type: application/x-www-form-urlencoded, 201"
    })
    void shouldRejectMultipartAndCompressedBodies(String header, int status) throws IOException {
        try (RawClient client = SERVER.client()) {
            assertThat(client.put("/keys/wrapped", "x", header).status()).isEqualTo(status);
        }
    }

    @Test
    void shouldPreventProxyCaching() throws IOException {
        try (RawClient client = SERVER.client()) {
            String revision = client.put("/keys/cached", "x").header("ETag");
            RawClient.Answer unchanged = client.get("/keys/cached", "If-None-Match: " + revision);

            assertThat(client.get("/keys/cached").header("Cache-Control")).isEqualTo("no-cache, no-store");
            assertThat(unchanged.status()).isEqualTo(304);
            assertThat(unchanged.header("Content-Length")).isNull();
            assertThat(unchanged.header("Transfer-Encoding")).isNull();
            assertThat(client.get("/keys/cached").text())
                    .as("the next response")
                    .isEqualTo("x");
        }
    }

    @Test
    void shouldRespondToHeadLikeGetWithoutBody() throws IOException {
        try (RawClient client = SERVER.client()) {
            client.put("/keys/head", "12345");
            RawClient.Answer head = client.request("HEAD", "/keys/head", null);
            assertThat(head.status()).isEqualTo(200);
            assertThat(head.header("Content-Length")).isEqualTo("5");
            assertThat(head.header("ETag")).isNotNull();
            assertThat(client.get("/keys/head").text()).isEqualTo("12345");
        }
    }

    @Test
    void shouldReturn404WithRequestIdForAbsentKey() throws IOException {
        try (RawClient client = SERVER.client()) {
            RawClient.Answer response = client.get("/keys/absent", "X-Request-ID: abc-1");
            assertThat(response.status()).isEqualTo(404);
            assertThat(response.code()).isEqualTo("KEY_NOT_FOUND");
            assertThat(response.json().path("request_id").asText()).isEqualTo("abc-1");
            assertThat(response.header("X-Request-ID")).isEqualTo("abc-1");
            assertThat(response.header("Content-Type")).isEqualTo("application/json");
        }
    }

    @Test
    void shouldReturn204OnDeleteEvenIfKeyIsAbsent() throws IOException {
        try (RawClient client = SERVER.client()) {
            client.put("/keys/gone", "x");
            assertThat(client.request("DELETE", "/keys/gone", null).status()).isEqualTo(204);
            assertThat(client.get("/keys/gone").status()).isEqualTo(404);
            assertThat(client.request("DELETE", "/keys/gone", null).status()).isEqualTo(204);
        }
    }

    @Test
    void shouldReadLinearizablyUnlessStaleIsAskedFor() throws IOException {
        try (RawClient client = SERVER.client()) {
            client.get("/keys/any");
            assertThat(SERVER.kv.lastConsistency).isEqualTo(ReadConsistency.LINEARIZABLE);
            client.get("/keys/any?consistency=stale");
            assertThat(SERVER.kv.lastConsistency).isEqualTo(ReadConsistency.STALE);
            assertThat(client.get("/keys/any?consistency=maybe").status()).isEqualTo(400);
        }
    }

    @Test
    void shouldStoreAnEmptyValue() throws IOException {
        try (RawClient client = SERVER.client()) {
            assertThat(client.put("/keys/empty", "").status()).isEqualTo(201);
            assertThat(client.get("/keys/empty").header("Content-Length")).isEqualTo("0");
            assertThat(SERVER.kv.find(Bytes.utf8("empty"))).isPresent();
        }
    }
}
