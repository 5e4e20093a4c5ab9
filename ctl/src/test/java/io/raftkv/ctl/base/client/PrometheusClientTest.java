package io.raftkv.ctl.base.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.raftkv.ctl.base.context.ClientTlsFiles;
import io.raftkv.ctl.base.output.CtlException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PrometheusClientTest {
    private static PrometheusClient client(String url) {
        return new PrometheusClient(url, ClientTlsFiles.NONE, Duration.ofSeconds(5));
    }

    @ParameterizedTest
    @CsvSource({
        "http://localhost:9090, http://localhost:9090",
        "localhost, http://localhost:9090",
        "9091, http://localhost:9091",
        "prometheus_1:9090, http://prometheus_1:9090",
        "https://metrics.example.com, https://metrics.example.com:443",
        "http://metrics.example.com/, http://metrics.example.com:80",
        "https://[::1]/prometheus/, https://[::1]:443/prometheus",
        "https://me:p%40ss@metrics.example.com/prom, https://metrics.example.com:443/prom",
    })
    void shouldNormalizeUrlWithoutExposingPassword(String given, String url) {
        try (PrometheusClient client = client(given)) {
            assertThat(client.url()).isEqualTo(url);
        }
        assertThatThrownBy(() -> client("me:secret@"))
                .isInstanceOf(CtlException.class)
                .hasMessageNotContaining("secret");
    }

    /** Simulates Prometheus behind a reverse proxy that requires a password. */
    @Test
    void shouldUsePathPrefixAndBasicAuth() throws IOException {
        List<String> requests = new CopyOnWriteArrayList<>();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 5);
        server.createContext("/", exchange -> {
            try (exchange) {
                String login =
                        exchange.getRequestHeaders().getFirst("Authorization").replace("Basic ", "");
                requests.add(new String(Base64.getDecoder().decode(login), StandardCharsets.UTF_8) + " "
                        + exchange.getRequestURI());
                byte[] response = "{\"status\":\"success\",\"data\":{}}".getBytes(StandardCharsets.UTF_8);
                exchange.sendResponseHeaders(200, response.length);
                exchange.getResponseBody().write(response);
            }
        });
        server.start();
        String authority = "me:p%40ss@127.0.0.1:" + server.getAddress().getPort();
        try (PrometheusClient client = client("http://" + authority + "/prom/")) {
            assertThat(client.alertingRules()).isEmpty();
        } finally {
            server.stop(0);
        }
        assertThat(requests).containsExactly("me:p@ss /prom/api/v1/rules?type=alert");
    }
}
