package io.raftkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that an unsecured node rejects cross-site requests that a browser sends without a CORS preflight, and DNS
 * rebinding.
 */
final class OriginCheckTest {
    private static final String BATCH = "{\"operations\":[{\"op\":\"put\",\"key\":\"k\",\"value\":\"v\"}]}";

    private final TestServer server = new TestServer();

    @AfterEach
    void stop() {
        server.close();
    }

    private RawClient.Answer send(String request, String host, String origin, String type) throws IOException {
        return send(request, host, origin, type, null);
    }

    /** @param mode the {@code Sec-Fetch-Mode} header, which browsers send only to loopback addresses and over HTTPS */
    private RawClient.Answer send(String request, String host, String origin, String type, String mode)
            throws IOException {
        try (RawClient client = server.client()) {
            client.send(request + " HTTP/1.1\r\nHost: " + host + "\r\n"
                    + (origin == null ? "" : "Origin: " + origin + "\r\n")
                    + (type == null ? "" : "Content-Type: " + type + "\r\n")
                    + (mode == null ? "" : "Sec-Fetch-Mode: " + mode + "\r\n")
                    + "Content-Length: " + BATCH.length() + "\r\n\r\n" + BATCH);
            return client.answer(false);
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a form, https://news.example, application/x-www-form-urlencoded",
        "a form with a file, https://news.example, multipart/form-data; boundary=----WebKitFormBoundaryDILI9AjUHG44vPUJ",
        "a form that sends text, https://news.example, text/plain",
        "fetch without cors or a beacon, https://news.example, text/plain;charset=UTF-8",
        "a type that only ends like JSON, https://news.example, text/plain; application/json",
        "a blob without a type, https://news.example,",
        "a sandboxed frame or a page without referrer, null, text/plain",
        "another port of the same host, http://node1:3000, text/plain"
    })
    void shouldRejectCrossOriginWrites(String how, String origin, String type) throws IOException {
        server.start();

        for (String request : List.of("POST /batch", "POST /admin/drain", "POST /cluster/remove")) {
            assertThat(send(request, "node1:8080", origin, type).status())
                    .as(how)
                    .isEqualTo(403);
        }
        assertThat(server.kv.writes).isZero();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "curl --data, node1:8080, , application/x-www-form-urlencoded",
        "a page of the same site, kv.example, https://kv.example, text/plain",
        "that page behind nginx with its defaults, 127.0.0.1:8080, https://kv.example, application/json; charset=utf-8"
    })
    void shouldAllowWritesFromOtherClients(String who, String host, String origin, String type) throws IOException {
        server.start();

        RawClient.Answer response = send("POST /batch", host, origin, type);

        assertThat(response.status()).as(who).isEqualTo(200);
        assertThat(response.header("X-Content-Type-Options")).isEqualTo("nosniff");
    }

    @Test
    void shouldRejectJsonThatWebKitSendsWithoutPreflight() throws IOException {
        server.start();

        assertThat(send("POST /batch", "127.0.0.1:8080", "https://news.example", "application/json", "no-cors")
                        .status())
                .isEqualTo(403);
        assertThat(server.kv.writes).isZero();
        assertThat(send("POST /batch", "127.0.0.1:8080", "https://kv.example", "application/json", "cors")
                        .status())
                .as("a page of the same site behind nginx")
                .isEqualTo(200);
    }

    /**
     * WebKit can send cross-site JSON without a preflight, and over plain HTTP only the user agent reveals it. Other
     * browsers always send a preflight, so their request must be a same-site request that a proxy has rewritten.
     */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "403|Mozilla/5.0 (Macintosh) AppleWebKit/605.1.15 (KHTML, like Gecko) Version/18.1 Safari/605.1.15",
                "403|Mozilla/5.0 (iPhone) AppleWebKit/605.1.15 (KHTML, like Gecko) CriOS/131.0 Mobile/15E148 Safari/604.1",
                "200|Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/131.0.0.0 Safari/537.36",
                "200|Mozilla/5.0 (X11; Linux x86_64; rv:128.0) Gecko/20100101 Firefox/128.0"
            })
    void shouldDetectWebKitByUserAgentWithoutFetchMode(int status, String browser) throws IOException {
        server.start();

        try (RawClient client = server.client()) {
            client.send("POST /batch HTTP/1.1\r\nHost: node1:8080\r\nOrigin: http://news.example\r\nUser-Agent: "
                    + browser + "\r\nContent-Type: application/json\r\nContent-Length: " + BATCH.length() + "\r\n\r\n"
                    + BATCH);
            assertThat(client.answer(false).status()).isEqualTo(status);
        }
    }

    @Test
    void shouldRejectCorsPreflight() throws IOException {
        server.start();

        RawClient.Answer response = send("OPTIONS /keys/k", "node1:8080", "https://news.example", null);

        assertThat(response.status()).isEqualTo(405);
        assertThat(response.header("Access-Control-Allow-Origin")).isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1:8080, 201",
        "[::1]:8080, 201",
        "localhost, 201",
        "node1:8080, 201",
        "KV.example:443, 201",
        "rebound.example:8080, 403",
        "127.0.0.1.rebound.example, 403",
        "kv.example.rebound.example, 403"
    })
    void shouldAcceptOnlyConfiguredHostNames(String host, int status) throws IOException {
        // "auto" allows IP addresses, names without a dot, and the members' host names.
        server.names = List.of("auto", "kv.example");
        server.start();

        assertThat(send("PUT /keys/k", host, "http://" + host, null).status()).isEqualTo(status);
    }
}
