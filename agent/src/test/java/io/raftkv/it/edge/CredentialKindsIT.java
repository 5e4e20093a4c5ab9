package io.raftkv.it.edge;

import static io.raftkv.it.cluster.TokenAdministrator.send;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.Role;
import io.raftkv.api.access.Grant;
import io.raftkv.api.access.TokenSecretFormat;
import io.raftkv.auth.Tokens;
import io.raftkv.http.RawClient;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.Http;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.TestResponse;
import io.raftkv.it.cluster.TokenAdministrator;
import io.raftkv.tls.IssuedCertificate;
import io.raftkv.tls.PemFiles;
import io.raftkv.tls.TestAuthority;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.interfaces.ECPrivateKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import javax.net.SocketFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Sends every kind of insufficient credential to every protected route of a cluster with TLS on both ports, and then
 * checks that no secret has leaked. The routes come from {@code docs/api.md}, which {@code ApiDocumentTest} keeps in
 * sync with the agent's route table.
 */
@Tag("release-processes")
final class CredentialKindsIT {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final long NOW = Instant.now().getEpochSecond();
    private static final String HS256 = "{\"alg\":\"HS256\",\"typ\":\"JWT\"}";
    private static final String CLAIMS =
            "{\"sub\":\"ann\",\"role\":\"admin\",\"aud\":\"prod\",\"exp\":" + (NOW + 3600) + "}";
    private static final String ADMIN = jwt(CLAIMS);
    private static final String CLUSTER_TOKEN = "what-only-the-members-know";
    /** Part of every key name and token name, so that a leaked name can be detected. */
    private static final String PRIVATE = "payroll";

    private static final String KEY = PRIVATE + "/ann";

    /** Request bodies that would read or change data if they were accepted. Other requests send an empty object. */
    private static final Map<String, String> BODIES = Map.of(
            "POST /batch",
            "{\"operations\":[{\"op\":\"delete\",\"key\":\"" + KEY + "\"}]}",
            "POST /batch/get",
            "{\"keys\":[\"" + KEY + "\"]}",
            "POST /cluster/remove",
            "{\"node_id\":\"node3\"}",
            "POST /admin/lease",
            "{\"holder\":\"unauthorized\",\"operation\":\"none\"}",
            "PUT /admin/log-level",
            "{\"level\":\"error\"}",
            "POST /admin/tokens",
            "{\"name\":\"mine\",\"grants\":[{\"role\":\"admin\"}],\"sha256\":\"" + "0".repeat(64) + "\"}");

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @RegisterExtension
    final TestCluster foreignCluster = new TestCluster();

    private final Map<String, List<String>> routes = RouteDocument.read().roles();
    private final List<Kind> kinds = new ArrayList<>();
    /** The secrets that must not leak, keyed by description. */
    private final Map<String, String> secrets = new LinkedHashMap<>(
            Map.of("the JWT secret", Tokens.SECRET, "the cluster token", CLUSTER_TOKEN, "a good JWT", ADMIN));

    private SocketFactory tls;
    private String writer;

    /** The expected rejection of a credential. */
    private enum Refusal {
        /** A 401 response that must be identical for all invalid credentials. */
        NOT_VALID,
        /** A 401 response that may state the reason. */
        UNAUTHENTICATED,
        FORBIDDEN
    }

    /**
     * @param authorization the Authorization header, or {@code null} to omit it
     * @param allowed the roles, as the document's <i>role</i> column names them, and the routes or paths for which the
     *     credential is sufficient
     */
    private record Kind(String name, String authorization, Refusal refusal, Set<String> allowed) {}

    /** @param headers complete header lines, including their line terminators */
    private record RequestPath(String name, TestNode node, String headers) {}

    @Test
    void shouldRejectInsufficientCredentialsWithoutLeakingSecrets() throws IOException {
        TestNode foreignNode = withTokens(foreignCluster.newNode("node1"))
                .set("raft.enabled", "false")
                .launch();
        startSecuredCluster();
        String foreign = new TokenAdministrator(foreignCluster, ADMIN).create(PRIVATE + "-write", Grant.of(Role.ADMIN));
        foreignNode.kill9();
        addStoredTokens(foreign);
        addJwts();
        addOthers();
        assertThat(sendUntilServed(cluster.awaitFollower(), writer, "PUT /keys/" + KEY, "1")
                        .status())
                .isEqualTo(201);
        List<Object> before = clusterState();

        List<RequestPath> requestPaths = requestPaths();
        shouldAcceptMemberForwardingProof(requestPaths.get(requestPaths.size() - 1));
        shouldRejectOnEveryProtectedRoute(requestPaths);

        assertThat(clusterState()).isEqualTo(before);
        shouldExposeNoPrivateNamesOnPublicRoutes();
        shouldLeaveNoSecretsInFilesOrProcessList();
    }

    private static TestNode withTokens(TestNode node) {
        return node.set("auth.enabled", "true")
                .set("auth.jwt_audience", "prod")
                .setEnvironment("RAFTKV_JWT_SECRET", Tokens.SECRET);
    }

    private void startSecuredCluster() throws IOException {
        TestAuthority authority = TestAuthority.named("prod");
        IssuedCertificate member = authority.member();
        Path home = cluster.home().toAbsolutePath();
        Path ca = Files.writeString(home.resolve("ca.pem"), authority.pem());
        Path nodePem = Files.writeString(home.resolve("node.pem"), member.pem());
        secrets.put(
                "the private key as text",
                PemFiles.text(member.key()).lines().toList().get(2));
        secrets.put(
                "the private key as bytes",
                new String(((ECPrivateKey) member.key()).getS().toByteArray(), ISO_8859_1).substring(1));
        Http.trust(ca);
        tls = Http.trusting(ca).getSocketFactory();
        cluster.configureNewNodes(node -> {
            withTokens(node)
                    .setEnvironment("RAFTKV_AUTH__CLUSTER_TOKEN", CLUSTER_TOKEN)
                    .set("raft.tls.peer_name", TestAuthority.MEMBER)
                    .set("wal.segment_size", "1MiB")
                    .set("log.level", "trace");
            for (String section : List.of("tls", "raft.tls")) {
                node.set(section + ".enabled", "true")
                        .set(section + ".certificate", nodePem.toString())
                        .set(section + ".key", nodePem.toString())
                        .set(section + ".ca", ca.toString());
            }
        });
        cluster.voters(3);
    }

    private void addStoredTokens(String foreign) {
        TokenAdministrator tokens = new TokenAdministrator(cluster, ADMIN);
        Grant everything = Grant.of(Role.ADMIN);
        String revoked = tokens.create(PRIVATE + "-revoked", everything);
        String shortLived = tokens.create(PRIVATE + "-brief", everything, System.currentTimeMillis() + 5000);
        tokens.change("DELETE /admin/tokens?name=" + PRIVATE + "-revoked", null);
        String replaced = tokens.create(PRIVATE + "-admin", everything);
        String good = tokens.rotate(PRIVATE + "-admin", 0);
        secrets.put("a good token", good);
        tokens.change("DELETE /admin/tokens?jwt=true&name=" + PRIVATE + "-gone", null);
        writer = tokens.create(PRIVATE + "-write", Grant.of(Role.WRITE));

        addBearer("unknown token", TokenSecretFormat.random(), Refusal.NOT_VALID);
        addBearer("token with one wrong character", good.substring(0, good.length() - 1) + "-", Refusal.NOT_VALID);
        addBearer("truncated token", good.substring(0, good.length() - 6), Refusal.NOT_VALID);
        addBearer("revoked token", revoked, Refusal.NOT_VALID);
        addBearer("token that was rotated out", replaced, Refusal.NOT_VALID);
        addBearer("token of another cluster", foreign, Refusal.NOT_VALID);
        addBearer("expired token", shortLived, Refusal.UNAUTHENTICATED);
        kinds.add(new Kind("hash of a token", "Bearer " + TokenSecretFormat.hash(good), Refusal.NOT_VALID, Set.of()));
        addRawHeader("token without its scheme", good);
        addRawHeader(
                "token as a password",
                "Basic " + Base64.getEncoder().encodeToString(("ann:" + good).getBytes(ISO_8859_1)));

        addValid("monitor token", tokens.create(PRIVATE + "-monitor", Grant.of(Role.MONITOR)), "monitor");
        addValid("read token", tokens.create(PRIVATE + "-read", Grant.of(Role.READ)), "monitor", "read");
        addValid("write token", writer, "monitor", "read", "write");
        addValid(
                "backup token", tokens.create(PRIVATE + "-backup", Grant.of(Role.BACKUP)), "monitor", "read", "backup");
        addValid(
                "token for another prefix",
                tokens.create(PRIVATE + "-other", new Grant(Role.WRITE, "other/")),
                "/whoami",
                "/sessions");
        addValid(
                "token that only reads the prefix",
                tokens.create(PRIVATE + "-part", new Grant(Role.READ, PRIVATE + "/")),
                "/whoami",
                "GET /keys/{key}",
                "HEAD /keys/{key}",
                "POST /batch/get",
                "GET /sessions",
                "HEAD /sessions");
        Await.that(
                "the short-lived token has expired",
                SOON,
                () -> send(cluster.awaitLeader(), shortLived, "GET /whoami", null)
                                .status()
                        == 401);
    }

    private void addJwts() {
        String unsigned = Tokens.signed("{\"alg\":\"none\"}", CLAIMS, Tokens.SECRET);
        String readerJwt = jwt(CLAIMS.replace("admin", "read"));
        String escalated = ADMIN.substring(0, ADMIN.lastIndexOf('.')) + readerJwt.substring(readerJwt.lastIndexOf('.'));
        addBearer("JWT signed with another key", Tokens.signed(HS256, CLAIMS, Tokens.SECRET + "2"), Refusal.NOT_VALID);
        addBearer("JWT with alg none", unsigned.substring(0, unsigned.lastIndexOf('.') + 1), Refusal.NOT_VALID);
        addBearer("JWT whose role was changed", escalated, Refusal.NOT_VALID);
        addBearer("JWT of a revoked sub", jwt(CLAIMS.replace("ann", PRIVATE + "-gone")), Refusal.NOT_VALID);
        addBearer("JWT without an expiry", jwt(CLAIMS.replace("exp", "until")), Refusal.NOT_VALID);
        addBearer("expired JWT", jwt(CLAIMS.replaceFirst("\\d+", "" + (NOW - 3600))), Refusal.UNAUTHENTICATED);
        addBearer(
                "JWT that is not valid yet",
                jwt(CLAIMS.replace("}", ",\"nbf\":" + (NOW + 3000) + "}")),
                Refusal.UNAUTHENTICATED);
        addBearer("JWT for another audience", jwt(CLAIMS.replace("prod", "test")), Refusal.UNAUTHENTICATED);
        addValid("JWT without a role", jwt(CLAIMS.replace("role", "rank")));
        addValid("read JWT", readerJwt, "monitor", "read");
        addValid("write JWT", jwt(CLAIMS.replace("admin", "write")), "monitor", "read", "write");
    }

    private void addOthers() {
        addRawHeader("none", null);
        addRawHeader("empty header", "");
        addRawHeader("scheme alone", "Bearer");
        addBearer("the JWT secret itself", Tokens.SECRET, Refusal.NOT_VALID);
        addBearer("wrong cluster token", CLUSTER_TOKEN.replace("know", "knew"), Refusal.NOT_VALID);
        addValid("cluster token", CLUSTER_TOKEN, "member");
    }

    private static String jwt(String claims) {
        return Tokens.signed(HS256, claims, Tokens.SECRET);
    }

    private void addRawHeader(String name, String authorization) {
        kinds.add(new Kind(name, authorization, Refusal.UNAUTHENTICATED, Set.of()));
    }

    private void addBearer(String name, String credential, Refusal refusal, String... allowed) {
        secrets.put(name, credential);
        kinds.add(new Kind(name, "Bearer " + credential, refusal, Set.of(allowed)));
    }

    private void addValid(String name, String credential, String... allowed) {
        addBearer(name, credential, Refusal.FORBIDDEN, allowed);
    }

    /**
     * Returns the paths by which a request can arrive. A follower rejects credentials that it knows to be invalid, so
     * the last path imitates a lagging follower that forwards them to the leader.
     */
    private List<RequestPath> requestPaths() {
        TestNode leader = cluster.awaitLeader();
        TestNode follower = cluster.awaitFollower();
        String proof = HexFormat.of()
                .formatHex(Tokens.mac("raftkv forwarded request, version 1", CLUSTER_TOKEN, "HmacSHA256"));
        secrets.put("the proof of a forwarded request", proof);
        String forwarded =
                "X-Raftkv-Forwarded: %s\r\nX-Raftkv-Forwarded-For: by=" + follower.id() + ";for=127.0.0.1\r\n";
        return List.of(
                new RequestPath("at the leader", leader, ""),
                new RequestPath("at a follower", follower, ""),
                new RequestPath(
                        "at the leader with forged headers", leader, forwarded.formatted("0".repeat(proof.length()))),
                new RequestPath("at a follower with forged headers", follower, forwarded.formatted("1")),
                new RequestPath("forwarded to the leader", leader, forwarded.formatted(proof)));
    }

    /** Checks that the forwarding proof is valid. Otherwise, the last request path would only test another forgery. */
    private void shouldAcceptMemberForwardingProof(RequestPath forwarded) throws IOException {
        try (Client client = new Client(InetAddress.getLoopbackAddress())) {
            client.call(forwarded, "Bearer " + writer, "GET /admin/config");
        }
        JsonNode newest =
                asAdministrator(forwarded.node(), "/admin/audit?limit=1").json();
        assertThat(newest.at("/entries/0/action").asText()).isEqualTo("GET /admin/config");
        assertThat(newest.at("/entries/0/forwarded_for").asText()).isEqualTo("127.0.0.1");
    }

    private void shouldRejectOnEveryProtectedRoute(List<RequestPath> requestPaths) throws IOException {
        Map<String, String> notValid = new HashMap<>();
        for (int i = 0; i < kinds.size(); i++) {
            Kind kind = kinds.get(i);
            // Each kind uses its own source address, so it has its own rate limit for failed attempts.
            try (Client client = new Client(InetAddress.getByName("127.0.1." + (i + 1)))) {
                for (String route : routesDeniedTo(kind)) {
                    for (RequestPath requestPath : requestPaths) {
                        RawClient.Answer response = client.call(requestPath, kind.authorization(), route);
                        String description = route + " " + requestPath.name() + " with: " + kind.name();
                        assertRefused(description, response, kind.refusal());
                        if (kind.refusal() == Refusal.NOT_VALID) {
                            String seen = withoutTiming(response);
                            assertThat(seen).as(description).isEqualTo(notValid.computeIfAbsent(route, first -> seen));
                        }
                    }
                }
            }
        }
        assertThat(notValid).containsKeys("PUT /keys/{key}", "HEAD /admin/backup", "POST /cluster/join");
    }

    private List<String> routesDeniedTo(Kind kind) {
        return routes.keySet().stream()
                .filter(route -> !routes.get(route).contains("public"))
                .filter(route -> Stream.concat(routes.get(route).stream(), Stream.of(route, pathOf(route)))
                        .noneMatch(kind.allowed()::contains))
                .toList();
    }

    private static String pathOf(String route) {
        return route.substring(route.indexOf(' ') + 1);
    }

    private void assertRefused(String description, RawClient.Answer response, Refusal refusal) {
        boolean forbidden = refusal == Refusal.FORBIDDEN;
        assertThat(response.status()).as(description).isEqualTo(forbidden ? 403 : 401);
        if (!forbidden) {
            assertThat(response.header("WWW-Authenticate")).as(description).startsWith("Bearer");
        }
        if (!description.startsWith("HEAD")) {
            assertThat(response.code()).as(description).isEqualTo(forbidden ? "FORBIDDEN" : "UNAUTHENTICATED");
            assertNoSecret(description, response.text());
        }
    }

    /** Returns the response's headers and body, without the timing headers. */
    private static String withoutTiming(RawClient.Answer response) {
        Map<String, String> headers = new TreeMap<>(response.headers());
        headers.keySet().removeAll(Set.of("date", "server-timing"));
        return headers + response.text();
    }

    /** Returns the state on each node that the requests could have changed. */
    private List<Object> clusterState() {
        List<Object> clusterState = new ArrayList<>();
        for (TestNode node : cluster.nodes()) {
            clusterState.add(asAdministrator(node, "/keys?values=true").json().required("keys"));
            JsonNode tokens = asAdministrator(node, "/admin/tokens?hashes=true").json();
            clusterState.add(List.of(tokens.findValues("secrets"), tokens.findValues("grants"), tokens.path("denied")));
            clusterState.add(asAdministrator(node, "/cluster/nodes").json().findValues("suffrage"));
            clusterState.add(asAdministrator(node, "/admin/lease").json().required("held"));
            clusterState.add(asAdministrator(node, "/admin/drain").json().required("status"));
            clusterState.add(asAdministrator(node, "/admin/log-level").json());
            clusterState.add(asAdministrator(node, "/stats").json().required("snapshot"));
        }
        return clusterState;
    }

    private void shouldExposeNoPrivateNamesOnPublicRoutes() {
        for (TestNode node : cluster.nodes()) {
            for (String route : routes.keySet()) {
                if (route.startsWith("GET") && routes.get(route).contains("public")) {
                    TestResponse response = node.getServed(pathOf(route));
                    assertThat(response.status()).as(route).isEqualTo(200);
                    assertThat(response.headers() + response.text()).as(route).doesNotContain(PRIVATE);
                    assertNoSecret(route, response.text());
                }
            }
        }
    }

    /** The search must find a token's hash, which proves that it covers the files in which a secret could appear. */
    private void shouldLeaveNoSecretsInFilesOrProcessList() throws IOException {
        String hash = TokenSecretFormat.hash(writer);
        for (TestNode node : cluster.nodes()) {
            String processes = cluster.shell("ps -ww -o args= -p " + node.pid() + " --ppid " + node.pid());
            assertThat(processes).contains("--config");
            assertNoSecret("the process list", processes);
            for (String target :
                    List.of("/admin/config", "/admin/access", "/admin/audit?limit=1000", "/admin/tokens?hashes=true")) {
                assertNoSecret(target, asAdministrator(node, target).text());
            }
            String wholeLog = backup(node, "?from=oldest");
            assertThat(wholeLog.contains(hash))
                    .as("a token's hash in the backup")
                    .isTrue();
            assertNoSecret("a backup of the log", wholeLog);
            assertNoSecret("a backup", backup(node, ""));
        }
        cluster.nodes().forEach(TestNode::terminate);
        for (TestNode node : cluster.nodes()) {
            boolean hashFound = false;
            try (Stream<Path> files = Files.walk(node.log().getParent())) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    String content = Files.readString(file, ISO_8859_1);
                    assertNoSecret(file.toString(), content);
                    hashFound |= content.contains(hash);
                }
            }
            assertThat(hashFound).as("a token's hash in the data directory").isTrue();
            assertThat(node.data().resolve("audit/audit.log")).content().contains("GET /admin/backup");
        }
    }

    private static String backup(TestNode node, String query) throws IOException {
        byte[] archive = asAdministrator(node, "/admin/backup" + query).body();
        try (GZIPInputStream content = new GZIPInputStream(new ByteArrayInputStream(archive))) {
            return new String(content.readAllBytes(), ISO_8859_1);
        }
    }

    private void assertNoSecret(String where, String content) {
        secrets.forEach((name, secret) -> {
            if (content.contains(secret)) {
                throw new AssertionError(name + " is in " + where);
            }
        });
    }

    private static TestResponse asAdministrator(TestNode node, String target) {
        TestResponse response = sendUntilServed(node, ADMIN, "GET " + target, null);
        assertThat(response.status()).as(target).isEqualTo(200);
        return response;
    }

    private static TestResponse sendUntilServed(TestNode node, String token, String request, String body) {
        return Await.until(request, SOON, () -> {
            TestResponse response = send(node, token, request, body);
            return response.status() == 503 || response.status() == 504 ? null : response;
        });
    }

    /** Keeps one persistent connection to each node. */
    private final class Client implements AutoCloseable {
        private final InetAddress address;
        private final Map<TestNode, RawClient> connections = new HashMap<>();

        Client(InetAddress address) {
            this.address = address;
        }

        /** Retries on 429, which a node returns instead of verifying a JWT after many failed attempts. */
        RawClient.Answer call(RequestPath requestPath, String authorization, String route) {
            String body = route.startsWith("P") ? BODIES.getOrDefault(route, "{}") : "";
            String query = route.equals("DELETE /admin/tokens") ? "?name=" + PRIVATE + "-admin" : "";
            String request =
                    route.replace("{key}", KEY) + query + " HTTP/1.1\r\nHost: 127.0.0.1\r\nX-Request-ID: same\r\n"
                            + (authorization == null ? "" : "Authorization: " + authorization + "\r\n")
                            + requestPath.headers() + "Content-Length: " + body.length() + "\r\n\r\n" + body;
            return Await.until(route + " " + requestPath.name(), SOON, () -> {
                RawClient connection = connections.remove(requestPath.node());
                connection = connection == null ? connect(requestPath.node()) : connection;
                connection.send(request);
                RawClient.Answer response = connection.answer(route.startsWith("HEAD"));
                if ("close".equals(response.header("Connection"))) {
                    connection.close();
                } else {
                    connections.put(requestPath.node(), connection);
                }
                return response.status() == 429 ? null : response;
            });
        }

        private RawClient connect(TestNode node) throws IOException {
            Socket socket = tls.createSocket(InetAddress.getLoopbackAddress(), node.httpPort(), address, 0);
            socket.setSoTimeout((int) SOON.toMillis());
            socket.setTcpNoDelay(true);
            return RawClient.over(socket);
        }

        @Override
        public void close() throws IOException {
            for (RawClient connection : connections.values()) {
                connection.close();
            }
        }
    }
}
