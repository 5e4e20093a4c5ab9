package io.raftkv.ctl.feature.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.api.Role;
import io.raftkv.api.access.TokenChangeResponse;
import io.raftkv.api.access.TokensResponse;
import io.raftkv.api.node.ConfigResponse;
import io.raftkv.api.node.ReportedSetting;
import io.raftkv.ctl.base.host.ServiceEnvFile;
import io.raftkv.ctl.base.output.Hazard;
import io.raftkv.ctl.service.credentials.JwtSecretProvisioner;
import io.raftkv.ctl.service.credentials.SecurityMode;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import io.raftkv.ctl.testing.FakeHosts;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the access commands do not exit with code 0 when a part of their result is missing. */
final class IncompleteResultTest {
    private static final String SSH = """
            #!/bin/sh
            case " $* " in *" -O "*) exit 255 ;; esac
            for word; do last=$word; done
            PATH=%1$s/bin:$PATH
            eval "$(printf %%s "$last" | sed "s#/etc/raftkv#%1$s/host1#g")"
            """;

    /** The responses that node1 adds to those of its fake agent, by method and target. */
    private final Map<String, Object> responses = new ConcurrentHashMap<>();

    @TempDir
    private Path home;

    private FakeCluster cluster;
    private FakeHosts hosts;
    private HttpServer node1;

    @BeforeEach
    void start() throws IOException {
        hosts = FakeHosts.in(home);
        hosts.program("ssh", SSH);
        node1 = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 50);
        node1.createContext("/", this::respond);
        node1.start();
    }

    @AfterEach
    void stop() {
        node1.stop(0);
        cluster.close();
    }

    @Test
    void shouldRevokeATokenButExitWithPartialIfItsIssuedTokensCannotBeListed() throws IOException {
        startCluster(1);
        responses.put("DELETE /admin/tokens?name=bob", new TokenChangeResponse("bob", 1));
        responses.put("GET /admin/tokens", noTokens());

        CtlRun run = run("token revoke bob --yes");

        assertThat(run.out()).as(run.err()).contains("is revoked; applied on node1");
        assertThat(run.err()).contains("cannot list the tokens that bob issued");
        assertThat(run.code()).isEqualTo(ExitCode.PARTIAL);
        responses.put("GET /admin/tokens?hashes=true", noTokens());
        assertThat(run("token revoke bob --yes").code()).isEqualTo(ExitCode.OK);
    }

    @Test
    void shouldExitWithPartialIfTheTokenListLacksANodesUses() throws IOException {
        startCluster(2);
        responses.put("GET /admin/tokens?hashes=true", noTokens());

        CtlRun run = run("token list");

        assertThat(run.err()).contains("cannot get token usage from node2");
        assertThat(run.code()).isEqualTo(ExitCode.PARTIAL);
        assertThat(run("token list -o name").code())
                .as("the names are complete")
                .isEqualTo(ExitCode.OK);
    }

    @Test
    void shouldRefuseToBeginARotationThatLeavesTheClusterTokenUnchanged() throws IOException {
        startCluster(1);
        List<ReportedSetting> settings = List.of(
                new ReportedSetting(SecurityMode.ANONYMOUS, "none", "default", "default", false),
                new ReportedSetting(CredentialInstallPlan.JWT_SECRET_KEY, "x", "env", ServiceEnvFile.SECRET, false),
                new ReportedSetting("auth.cluster_token", "x", "file", "config.yaml", false));
        responses.put("GET /admin/config", new ConfigResponse("node1", null, settings, List.of()));
        Path secrets = Files.createDirectory(home.resolve("host1")).resolve("raftkv.env");
        String first = ServiceEnvFile.SECRET + "=" + JwtSecretProvisioner.generate(1) + "\n";
        Files.writeString(secrets, first);

        CtlRun refused = run("access rotate --finish --yes");

        assertThat(refused.err()).contains("auth.cluster_token", Hazard.INCOMPLETE.option());
        assertThat(refused.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(secrets).hasContent(first);
        CtlRun accepted = run("access rotate --dry-run " + Hazard.INCOMPLETE.option());
        assertThat(accepted.code()).as(accepted.err()).isEqualTo(ExitCode.OK);
        Files.writeString(secrets, first + ServiceEnvFile.SECOND_SECRET + "=" + JwtSecretProvisioner.generate(2));
        assertThat(run("access rotate --finish --dry-run").code())
                .as("a rotation that has begun")
                .isEqualTo(ExitCode.OK);
    }

    private void startCluster(int size) throws IOException {
        cluster = FakeCluster.of(size);
        cluster.records().caller("alice", Role.ADMIN);
        cluster.tokens().makeUnavailable();
        String url = "http://127.0.0.1:" + node1.getAddress().getPort();
        cluster.node(1).advertise(url);
        run("context add prod --endpoints " + url + " --node id=node1,ssh=host1,sudo=false,http=" + url);
    }

    private TokensResponse noTokens() {
        return new TokensResponse("node1", cluster.clusterId(), 1, 0, List.of(), List.of(), List.of());
    }

    private CtlRun run(String line) {
        return CtlRun.with(home).environment("RAFTKVCTL_SSH", hosts.ssh()).run(line.split(" "));
    }

    private void respond(HttpExchange exchange) throws IOException {
        Object added = responses.get(exchange.getRequestMethod() + " " + exchange.getRequestURI());
        HttpURLConnection agent = (HttpURLConnection) URI.create(cluster.node(1).url() + exchange.getRequestURI())
                .toURL()
                .openConnection();
        int status = agent.getResponseCode();
        try (exchange;
                InputStream in = status < 400 ? agent.getInputStream() : agent.getErrorStream()) {
            byte[] body = added == null ? in.readAllBytes() : Json.bytes(added);
            exchange.getResponseHeaders().set("X-Raftkv-Cluster", agent.getHeaderField("X-Raftkv-Cluster"));
            exchange.sendResponseHeaders(added == null ? status : 200, body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
