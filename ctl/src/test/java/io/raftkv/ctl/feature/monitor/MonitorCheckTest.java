package io.raftkv.ctl.feature.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.CtlRun;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses a fake Prometheus that requires a password and has no targets, and a cluster that is down. */
final class MonitorCheckTest {
    @TempDir
    private Path home;

    private HttpServer server;
    private String address;

    @BeforeEach
    void start() throws IOException {
        String login = "Basic " + Base64.getEncoder().encodeToString("me:100%".getBytes(StandardCharsets.UTF_8));
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 5);
        server.createContext("/api", exchange -> {
            try (exchange) {
                byte[] response = "{\"status\":\"success\",\"data\":{}}".getBytes(StandardCharsets.UTF_8);
                boolean known = login.equals(exchange.getRequestHeaders().getFirst("Authorization"));
                exchange.sendResponseHeaders(known ? 200 : 401, response.length);
                exchange.getResponseBody().write(response);
            }
        });
        server.start();
        address = "127.0.0.1:" + server.getAddress().getPort();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private CtlRun check(String... arguments) {
        return CtlRun.with(home)
                .endpoints("http://127.0.0.1:1")
                .run(Stream.concat(Stream.of("monitor", "check", "--prometheus"), Stream.of(arguments))
                        .toArray(String[]::new));
    }

    @Test
    void shouldReadCredentialsFromFileAndWarnAboutCredentialsInUrl() throws IOException {
        Path file = Files.writeString(home.resolve("login"), "me:100%\r\n");

        CtlRun fromFile = check(address, "--login-file", file.toString());
        CtlRun fromUrl = check("http://me:100%25@" + address);

        assertThat(fromFile.err()).isEmpty();
        assertThat(fromFile.out()).contains("no target was checked").isEqualTo(fromUrl.out());
        assertThat(fromUrl.err()).contains("process list", "--login-file").doesNotContain("100%");
    }

    @Test
    void shouldUsePrometheusFromContextWithoutStoringItsPassword() throws IOException {
        Path file = Files.writeString(home.resolve("login"), "me:100%");
        String add = "context add prod --endpoints http://127.0.0.1:1 --prometheus ";

        CtlRun inUrl = CtlRun.with(home).run((add + "http://me:hunter2@" + address).split(" "));
        CtlRun.with(home).run((add + address + " --login-file " + file).split(" "));

        assertThat(inUrl.code()).isEqualTo(ExitCode.USAGE);
        assertThat(inUrl.err()).doesNotContain("hunter2");
        assertThat(CtlRun.with(home).run("monitor", "check").out()).contains(address, "no target was checked");
        assertThat(check(address).err()).contains("requires authentication");
    }

    @Test
    void shouldNotSuggestAgentRemediesForPrometheusErrors() {
        CtlRun refused = check(address);

        assertThat(refused.code()).isEqualTo(ExitCode.ACCESS_DENIED);
        assertThat(refused.err()).contains("requires authentication", "--login-file");
        assertThat(check(address + "/elsewhere").err()).contains("--prometheus").doesNotContain("agent");
        assertThat(check("127.0.0.1:1").err()).contains("--prometheus").doesNotContain("agent");
    }
}
