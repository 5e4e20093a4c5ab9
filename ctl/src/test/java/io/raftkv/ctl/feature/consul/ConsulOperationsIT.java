package io.raftkv.ctl.feature.consul;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.client.MetricsSample;
import io.raftkv.ctl.feature.support.UnpackedBundle;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.ctl.testing.LiveFiles;
import io.raftkv.ctl.testing.UnresponsiveAgentDiagnostics;
import io.raftkv.it.cluster.Http;
import io.raftkv.it.cluster.TestResponse;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Operates the Consul API on a secured leader and follower that log as much as they can. */
@ExtendWith(UnresponsiveAgentDiagnostics.class)
@Tag("release-processes")
final class ConsulOperationsIT {
    private static final Duration SOON = Duration.ofSeconds(30);
    private static final String REQUESTS = "kvstore_http_requests_total";
    private static final String KEY_READS = "method=\"GET\",route=\"/v1/kv/{key}\"";

    @TempDir
    private static Path home;

    private static KillableCtl program;
    private static String address;
    private static Path caFile;
    private static String token;

    @BeforeAll
    static void start() throws IOException {
        Path agent = Files.writeString(home.resolve("verbose-agent"), """
                #!/bin/sh
                export RAFTKV_LOG__LEVEL=trace RAFTKV_LOG__ACCESS=true RAFTKV_LOG__SLOW_THRESHOLD=1ms
                exec "%s/bin/raftkv-agent" "$@"
                """.formatted(KillableCtl.AGENT));
        Files.setPosixFilePermissions(agent, PosixFilePermissions.fromString("rwxr-xr-x"));
        program = new KillableCtl(home, new Random(0), agent);
        JsonNode access = json("playground", "start", "--nodes=2", "--access=secured", "--consul")
                .path("consul");
        address = access.path("address").asText();
        caFile = Path.of(access.path("ca_file").asText());
        token = Files.readString(Path.of(access.path("token_file").asText())).strip();
        Http.trust(caFile);
    }

    @AfterAll
    static void stop() {
        program.ctl("playground", "stop");
    }

    @Test
    void shouldRenameDatacenterOnlyWhenConfirmedAndKeepItOnRepetition() throws IOException {
        assertThat(program.ctl("consul", "enable", "--datacenter=East 1").code())
                .isEqualTo(ExitCode.USAGE);
        assertThat(program.ctl("consul", "enable", "--datacenter=east").code()).isEqualTo(ExitCode.CONFIRMATION_NEEDED);
        assertThat(program.succeed("consul", "enable", "--datacenter=east", "--dry-run")
                        .out())
                .contains("from dc1 to east");
        assertThat(json("consul", "status").path("datacenter").asText()).isEqualTo("dc1");

        program.succeed("consul", "enable", "--datacenter=east", "--yes");

        assertThat(json("consul", "enable").path("datacenter").asText()).isEqualTo("east");
        assertThat(program.succeed("playground", "start", "--consul").out())
                .contains("datacenter east", "CONSUL_HTTP_ADDR=https://", "CONSUL_CACERT=", "CONSUL_HTTP_TOKEN=")
                .doesNotContain(token);
        assertThat(json("audit", "list").toString()).contains("PUT /admin/consul", "consul enable");
    }

    @Test
    void shouldFreeStuckLockWithDoctorsRemedy() throws Exception {
        String stuck = createSession("{\"Name\":\"crashed\",\"LockDelay\":\"2s\"}");
        String idle = createSession("{}");
        String next = createSession("{\"TTL\":\"1h\"}");
        assertThat(acquire("locks/stuck", stuck)).isTrue();
        assertThat(acquire("locks/other", next)).isTrue();
        assertThat(program.succeed("consul", "sessions", "-o", "wide").out())
                .containsPattern(stuck + " .* never +release +2\\S*s +locks/stuck +crashed")
                .contains(idle, next);
        assertThat(program.ctl("lock", "stuck", "--no-wait", "--", "true").err())
                .containsPattern("session \\d+: crashed");

        List<String> remedies = sessionRemedies();
        assertThat(remedies).singleElement().asString().endsWith("raftkvctl consul sessions --end " + stuck);
        assertThat(program.ctl("consul", "sessions", "--end", stuck).code()).isEqualTo(ExitCode.CONFIRMATION_NEEDED);
        assertThat(program.succeed("consul", "sessions", "--end", stuck, "--dry-run")
                        .out())
                .contains("release its keys: locks/stuck");
        assertThat(program.succeed("consul", "sessions", "--end", stuck, "--yes")
                        .out())
                .contains("lock delay of 2");

        assertThat(send("GET", "/v1/kv/locks/stuck?raw", "").text()).isEqualTo(stuck);
        Await.that("the lock delay ends", SOON, () -> acquire("locks/stuck", next));
        assertThat(sessionRemedies()).isEmpty();
    }

    @Test
    void shouldEndOnlyExistingSessionsOfThisCluster() throws IOException {
        String uuid = createSession("{}");
        // A session's UUID identifies the cluster in its upper half, and is the native ID in its lower half.
        long id = UUID.fromString(uuid).getLeastSignificantBits();

        assertThat(endSession("locks/a")).isEqualTo(ExitCode.USAGE);
        assertThat(endSession(new UUID(1, id).toString())).isEqualTo(ExitCode.NOT_FOUND);
        assertThat(endSession(Long.toString(id))).isEqualTo(ExitCode.OK);
        assertThat(endSession(uuid)).isEqualTo(ExitCode.NOT_FOUND);
    }

    @Test
    void shouldCountNeitherWaitsAsLatencyNorClientMistakesAsServerErrors() throws Exception {
        send("PUT", "/v1/kv/measured", "v");
        String blocking =
                "/v1/kv/measured?index=" + send("HEAD", "/keys/measured", "").revision();
        MetricsSample before = metrics();

        assertThat(send("PUT", "/v1/agent/service/register", "{}").status()).isEqualTo(501);
        assertThat(send("PUT", "/v1/kv/measured?acquire=" + new UUID(1, 1), "").status())
                .isEqualTo(500);
        assertThat(Http.send("GET", address + "/v1/kv/measured?token=wrong", null)
                        .status())
                .isEqualTo(403);
        assertThat(send("GET", blocking + "&wait=50ms", "").status()).isEqualTo(200);
        try (Socket abandoned = connect(address)) {
            write(abandoned, "GET " + blocking + "&token=" + token + " HTTP/1.1", "\r\n");
            Await.that("the query waits", SOON, () -> metrics().sum("raftkv_waiting_requests") == 1);
        }
        Await.that("all reads are counted", SOON, () -> metrics().since(before).sum(REQUESTS, KEY_READS) == 3);
        send("DELETE", "/v1/kv/measured", "");
        Await.that(
                "the deletion is counted", SOON, () -> metrics().since(before).sum("raftkv_consul_tombstones") == 1);

        MetricsSample increase = metrics().since(before);
        assertThat(before.sum("raftkv_consul_enabled")).isOne();
        assertThat(increase.sum("kvstore_auth_failures_total", "bad_token")).isOne();
        assertThat(increase.sum("kvstore_http_request_duration_seconds_count", KEY_READS))
                .as("only the rejected read")
                .isOne();
        assertThat(increase.byLabel(REQUESTS, "route").keySet())
                .isEqualTo(before.byLabel(REQUESTS, "route").keySet());
        assertThat(increase.sum("raftkv_raft_proposals_failed_total"))
                .isEqualTo(increase.sum("raftkv_raft_proposals_failed_total", "not_leader"));
        assertThat(increase.sum(REQUESTS, "5xx")).isZero();
    }

    @Test
    void shouldKeepQueryTokensOutOfLogsAuditAndSupportBundle(@TempDir Path outside) throws Exception {
        program.succeed("token", "create", "app", "--write", "app/", "--out", outside + "/token");
        String valid = Files.readString(outside.resolve("token")).strip();
        List<String> secrets = List.of(valid, "wrong-zanzibar-quokka");
        for (String url : program.agents().values()) {
            assertThat(Http.send("PUT", url + "/v1/kv/app/a?token=" + valid, null)
                            .text())
                    .startsWith("true");
            for (String secret : secrets) {
                sendGoodAndBadRequests(url, secret);
            }
        }

        Path archive = outside.resolve("bundle.tar.gz");
        program.succeed("support", "bundle", archive.toString());
        UnpackedBundle bundle = UnpackedBundle.of(archive);
        assertThat(bundle.text("nodes/node2/agent.log")).contains("\"route\":\"/v1/kv/{key}\"", "slow operation");
        assertThat(bundle.text("nodes/node2/audit.jsonl")).contains("/v1/");
        secrets.forEach(bundle::assertWithout);
        assertThat(LiveFiles.walk(home).filter(file -> file.toString().matches(".*\\.(log|jsonl)")))
                .anyMatch(file -> file.endsWith("agent.log"))
                .anyMatch(file -> file.getParent().endsWith("audit"))
                .allSatisfy(file -> assertThat(LiveFiles.read(file).lines())
                        .filteredOn(line -> secrets.stream().anyMatch(line::contains))
                        .isEmpty());
    }

    private static void sendGoodAndBadRequests(String url, String secret) throws IOException {
        for (String request : List.of(
                "GET /v1/kv/app/a?token=SECRET",
                "GET /v1/kv/app/?recurse&index=1&wait=1ms&token=SECRET",
                "PUT /v1/kv/forbidden?token=SECRET",
                "PUT /v1/kv/app/a?cas=x&token=SECRET",
                "PUT /v1/kv/app/a?acquire=x&token=SECRET",
                "PUT /v1/txn?token=SECRET",
                "POST /v1/txn?token=SECRET",
                "GET /v1/catalog/nodes?token=SECRET",
                "GET /v1/kv/%zz?token=SECRET",
                "GET /v1/kv/app/a?token=SECRET%zz",
                "PUT /v1/kv/app/a?token=SECRET%0d%0ax",
                "PUT /v1/kv/app/a?x={|}&token=SECRET",
                "GET /v1/kv/a b?token=SECRET",
                "PUT /admin/consul?token=SECRET")) {
            assertThat(exchange(url, request.replace("SECRET", secret), "\r\n"))
                    .as(request)
                    .startsWith("HTTP/1.1")
                    .doesNotContain(secret);
        }
        for (String rest : List.of(
                "Content-Length: 999999999\r\nExpect: 100-continue\r\n\r\n",
                "Transfer-Encoding: chunked\r\n\r\nzz\r\n",
                "no colon\r\n\r\n")) {
            assertThat(exchange(url, "PUT /v1/kv/app/a?token=" + secret, rest))
                    .as(rest)
                    .doesNotContain(secret);
        }
    }

    private static String exchange(String url, String request, String rest) throws IOException {
        try (Socket socket = connect(url)) {
            write(socket, request + " HTTP/1.1\r\nConnection: close", rest);
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static Socket connect(String url) throws IOException {
        URI uri = URI.create(url);
        Socket socket = Http.trusting(caFile).getSocketFactory().createSocket(uri.getHost(), uri.getPort());
        socket.setSoTimeout((int) SOON.toMillis());
        return socket;
    }

    private static void write(Socket socket, String head, String rest) throws IOException {
        socket.getOutputStream().write((head + "\r\nHost: 127.0.0.1\r\n" + rest).getBytes(StandardCharsets.UTF_8));
    }

    private static List<String> sessionRemedies() throws IOException {
        return Json.mapper()
                .readTree(program.ctl("doctor", "--no-hosts", "-o", "json").out())
                .required("findings")
                .findParents("code")
                .stream()
                .filter(finding -> finding.path("code").asText().equals("SESSION_WITHOUT_TTL"))
                .map(finding -> finding.path("remedy").asText())
                .toList();
    }

    private static ExitCode endSession(String id) {
        return program.ctl("consul", "sessions", "--end", id, "--yes").code();
    }

    private static String createSession(String body) throws IOException {
        return send("PUT", "/v1/session/create", body).json().path("ID").asText();
    }

    private static boolean acquire(String key, String session) throws IOException {
        return send("PUT", "/v1/kv/" + key + "?acquire=" + session, session)
                .json()
                .asBoolean();
    }

    private static MetricsSample metrics() throws IOException {
        return MetricsSample.parse(send("GET", "/metrics", "").text());
    }

    private static TestResponse send(String method, String target, String body) throws IOException {
        return Http.send(
                method, address + target, body.getBytes(StandardCharsets.UTF_8), "Authorization", "Bearer " + token);
    }

    private static JsonNode json(String... command) throws IOException {
        return Json.mapper()
                .readTree(program.succeed(Stream.concat(Stream.of(command), Stream.of("-o", "json"))
                                .toArray(String[]::new))
                        .out());
    }
}
