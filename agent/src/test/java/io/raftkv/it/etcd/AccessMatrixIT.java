package io.raftkv.it.etcd;

import static io.raftkv.it.clients.EtcdMessages.create;
import static io.raftkv.it.clients.EtcdMessages.deleteOf;
import static io.raftkv.it.clients.EtcdMessages.op;
import static io.raftkv.it.clients.EtcdMessages.prefixOf;
import static io.raftkv.it.clients.EtcdMessages.putOf;
import static io.raftkv.it.clients.EtcdMessages.rangeOf;
import static io.raftkv.it.clients.EtcdMessages.utf8;
import static io.raftkv.it.clients.EtcdMessages.watchOf;
import static io.raftkv.it.etcd.SecuredEtcdCluster.ADMIN;
import static io.raftkv.it.etcd.SecuredEtcdCluster.CERT_AUTH_NODE;
import static io.raftkv.it.etcd.SecuredEtcdCluster.NODE_WITHOUT_ETCD_PORT;
import static io.raftkv.it.etcd.SecuredEtcdCluster.TOKEN_AUTH_NODE;
import static org.assertj.core.api.Assertions.assertThat;

import com.ibm.etcd.api.LockGrpc;
import com.ibm.etcd.api.LockRequest;
import com.ibm.etcd.api.TxnRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.raftkv.api.Role;
import io.raftkv.api.access.Grant;
import io.raftkv.api.access.TokenSecretFormat;
import io.raftkv.auth.Tokens;
import io.raftkv.http.RawClient;
import io.raftkv.it.clients.EtcdClient;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.FreePorts;
import io.raftkv.it.cluster.Http;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.TokenAdministrator;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Sends each route of the native, Consul, gRPC and gateway APIs with each kind of credentials and from each origin. */
final class AccessMatrixIT {
    /** The access to the keys below {@code app/}. Each level includes the preceding levels. */
    private enum Access {
        NONE,
        READ,
        WRITE
    }

    /**
     * A request for the keys below {@code app/}.
     *
     * @param body the body, with {@code <text>} for text in Base64 and {@code #} for a unique number
     * @param rpc the same request in gRPC, or {@code null} on the HTTP port
     */
    private record Route(Access needs, String method, String target, String body, Consumer<EtcdClient> rpc) {
        Route(Access needs, String method, String target, String body) {
            this(needs, method, target, body, null);
        }

        String json() {
            return GatewayClient.expand(body.replace("#", "" + NAMES.incrementAndGet()));
        }
    }

    private static final AtomicInteger NAMES = new AtomicInteger();
    private static final String FOREIGN_ORIGIN = "https://elsewhere.example";

    /** The denials for which etcd and Consul use a general status. */
    private static final Pattern DENIAL = Pattern.compile("user name is empty|Permission denied");

    private static final List<Route> ROUTES = List.of(
            new Route(Access.READ, "GET", "/keys/app/k", ""),
            new Route(Access.READ, "GET", "/keys?prefix=app/", ""),
            new Route(Access.READ, "GET", "/export?prefix=app/", ""),
            new Route(Access.READ, "POST", "/batch/get", "{'keys':['app/k']}"),
            new Route(Access.READ, "GET", "/watch?prefix=app/", ""),
            new Route(Access.WRITE, "DELETE", "/keys/app/k", ""),
            new Route(Access.WRITE, "PUT", "/keys/app/k", "v"),
            new Route(Access.WRITE, "POST", "/batch", "{'operations':[{'op':'put','key':'app/k','value':'v'}]}"),
            new Route(Access.READ, "GET", "/v1/kv/app/k", ""),
            new Route(Access.READ, "GET", "/v1/kv/app/?recurse", ""),
            new Route(Access.READ, "PUT", "/v1/txn", "[{'KV':{'Verb':'get','Key':'app/k'}}]"),
            new Route(Access.WRITE, "DELETE", "/v1/kv/app/?recurse", ""),
            new Route(Access.WRITE, "PUT", "/v1/kv/app/k", "v"),
            new Route(Access.WRITE, "PUT", "/v1/txn", "[{'KV':{'Verb':'set','Key':'app/k','Value':<v>}}]"),
            new Route(Access.READ, "POST", "/v3/kv/range", "{'key':<app/k>}", etcd -> etcd.range(rangeOf("app/k"))),
            new Route(
                    Access.READ,
                    "POST",
                    "/v3/kv/range",
                    "{'key':<app/>,'range_end':<app0>}",
                    etcd -> etcd.range(prefixOf("app/"))),
            new Route(Access.READ, "POST", "/v3/watch", "{'create_request':{'key':<app/k>}}", AccessMatrixIT::watch),
            new Route(
                    Access.WRITE,
                    "POST",
                    "/v3/kv/deleterange",
                    "{'key':<app/k>}",
                    etcd -> etcd.delete(deleteOf(rangeOf("app/k")))),
            new Route(Access.WRITE, "POST", "/v3/kv/put", "{'key':<app/k>}", etcd -> etcd.put("app/k", "v")),
            new Route(
                    Access.WRITE,
                    "POST",
                    "/v3/kv/txn",
                    "{'success':[{'request_put':{'key':<app/k>}}]}",
                    etcd -> etcd.txn(TxnRequest.newBuilder().addSuccess(op(putOf("app/k", "v"))))),
            new Route(
                    Access.WRITE,
                    "POST",
                    "/v3/lock/lock",
                    "{'name':<app/lock#>}",
                    etcd -> etcd.call(
                            LockGrpc.getLockMethod(),
                            LockRequest.newBuilder()
                                    .setName(utf8("app/lock" + NAMES.incrementAndGet()))
                                    .build())));

    private static final SecuredEtcdCluster CLUSTER = new SecuredEtcdCluster();
    private static boolean failed;

    @RegisterExtension
    static final AfterTestExecutionCallback FAILURES =
            context -> failed |= context.getExecutionException().isPresent();

    @RegisterExtension
    final TestCluster unsecured = new TestCluster();

    private final List<String> violations = new ArrayList<>();

    /** Both nodes with an etcd port are followers, so that the rules also have to survive forwarding. */
    @BeforeAll
    static void start() throws IOException {
        CLUSTER.start();
        TestNode leader = CLUSTER.makeLeader(NODE_WITHOUT_ETCD_PORT);
        enableApis(leader, "Authorization", "Bearer " + ADMIN);
        EtcdClient administrator = CLUSTER.connect(TOKEN_AUTH_NODE, null).withToken(ADMIN);
        Await.that(
                "the etcd port is open", Duration.ofMinutes(1), () -> isServed(() -> administrator.put("app/k", "v")));
    }

    @AfterAll
    static void stop() {
        CLUSTER.close(failed);
    }

    @Test
    void shouldGiveATokenTheSameAccessOnEveryPortAndFromEveryOrigin() throws Exception {
        String revoked = CLUSTER.tokens.create("revoked", Grant.of(Role.WRITE));
        CLUSTER.tokens.change("DELETE /admin/tokens?name=revoked", null);

        checkToken("an expired JWT", Tokens.until("admin", 1), Access.NONE);
        checkToken("no token", null, Access.NONE);
        checkToken("an unknown token", TokenSecretFormat.random(), Access.NONE);
        checkToken("a revoked token", revoked, Access.NONE);
        checkToken("the cluster token", SecuredEtcdCluster.CLUSTER_TOKEN, Access.NONE);
        checkToken(Grant.of(Role.MONITOR), Access.NONE);
        checkToken(new Grant(Role.WRITE, "apple/"), Access.NONE);
        checkToken(new Grant(Role.READ, "app/"), Access.READ);
        checkToken(Grant.of(Role.READ), Access.READ);
        checkToken(Grant.of(Role.BACKUP), Access.READ);
        checkToken(new Grant(Role.WRITE, "app/"), Access.WRITE);
        checkToken(Grant.of(Role.WRITE), Access.WRITE);
        checkToken("an administrator's JWT", ADMIN, Access.WRITE);

        assertThat(violations).isEmpty();
    }

    @Test
    void shouldAcceptACertificateOnlyOnTheEtcdPortAndNotFromAForeignPage() throws Exception {
        checkCertificate("no-token", CLUSTER.connect(CERT_AUTH_NODE, CLUSTER.clientCa.client("no-token")), Access.NONE);
        checkCertificate("neighbor", CLUSTER.connectAs("neighbor", new Grant(Role.WRITE, "apple/")), Access.NONE);
        checkCertificate("reader", CLUSTER.connectAs("reader", Grant.of(Role.READ)), Access.READ);
        checkCertificate("writer", CLUSTER.connectAs("writer", Grant.of(Role.WRITE)), Access.WRITE);

        assertThat(violations).isEmpty();
    }

    /** A page can send a cross-site POST without a preflight. After DNS rebinding, it can send any request. */
    @Test
    void shouldProtectEveryPortOfAnUnsecuredNodeFromWebPages() throws Exception {
        int etcdPort = FreePorts.next();
        unsecured.configureNewNodes(
                node -> node.set("etcd.addr", "127.0.0.1:" + etcdPort).set("server.names", "auto"));
        TestNode node = unsecured.single();
        enableApis(node);
        try (EtcdClient etcd = EtcdClient.connect("127.0.0.1:" + etcdPort)) {
            Await.that("the etcd port is open", Duration.ofMinutes(1), () -> isServed(() -> etcd.put("app/k", "v")));
        }

        for (Route route : ROUTES) {
            int port = route.rpc == null ? node.httpPort() : etcdPort;
            Callable<String> keys =
                    () -> node.get("/keys?prefix=app/").json().required("keys").toString();
            check(
                    "a rebound name",
                    route,
                    false,
                    keys,
                    () -> sendRaw(port, route, "elsewhere.example", "http://elsewhere.example"));
            if (route.method.equals("POST")) {
                check("a foreign page", route, false, keys, () -> sendRaw(port, route, "localhost", FOREIGN_ORIGIN));
            }
            check(
                    "the node's own origin",
                    route,
                    true,
                    keys,
                    () -> sendRaw(port, route, "localhost", "http://localhost"));
        }

        assertThat(violations).isEmpty();
    }

    private static void enableApis(TestNode leader, String... headers) {
        EtcdClient.enableApi(leader, headers);
        Await.that(
                "the Consul API is enabled",
                Duration.ofMinutes(1),
                () -> Http.send("PUT", leader.url("/admin/consul"), new byte[0], headers)
                                .status()
                        == 200);
    }

    private void checkToken(Grant grant, Access access) throws Exception {
        checkToken(grant.describe(), CLUSTER.tokens.create("token" + NAMES.incrementAndGet(), grant), access);
    }

    private void checkToken(String name, String token, Access access) throws Exception {
        HttpClient http = CLUSTER.gateway(HttpClient.Version.HTTP_1_1, null).http();
        EtcdClient anonymous = CLUSTER.connect(TOKEN_AUTH_NODE, null);
        for (Route route : ROUTES) {
            boolean allowed = access.compareTo(route.needs) >= 0;
            check(name, route, allowed, () -> send(http, TOKEN_AUTH_NODE, route, token, null));
            check(
                    name + " from a foreign page",
                    route,
                    allowed,
                    () -> send(http, TOKEN_AUTH_NODE, route, token, FOREIGN_ORIGIN));
            if (route.rpc != null) {
                check(
                        name + " in gRPC",
                        route,
                        allowed,
                        () -> call(token == null ? anonymous : anonymous.withToken(token), route));
            }
        }
    }

    private void checkCertificate(String name, EtcdClient etcd, Access access) throws Exception {
        HttpClient browser = CLUSTER.browser(name);
        for (Route route : ROUTES) {
            boolean allowed = route.rpc != null && access.compareTo(route.needs) >= 0;
            check(name, route, allowed, () -> send(browser, CERT_AUTH_NODE, route, null, null));
            check(
                    name + " from a foreign page",
                    route,
                    false,
                    () -> send(browser, CERT_AUTH_NODE, route, null, FOREIGN_ORIGIN));
            if (route.rpc != null) {
                check(name + " in gRPC", route, allowed, () -> call(etcd, route));
            }
        }
    }

    private void check(String caller, Route route, boolean allowed, Callable<Boolean> request) throws Exception {
        TestNode leader = CLUSTER.nodes.node(NODE_WITHOUT_ETCD_PORT);
        check(
                caller,
                route,
                allowed,
                () -> TokenAdministrator.send(leader, ADMIN, "GET /keys?prefix=app/", null)
                        .json()
                        .required("keys")
                        .toString(),
                request);
    }

    /** @param request returns whether the request was served, and throws if it failed for another reason than its access */
    private void check(String caller, Route route, boolean allowed, Callable<String> keys, Callable<Boolean> request)
            throws Exception {
        String description = caller + ": " + route.method + " " + route.target + " " + route.body;
        boolean mustNotChange = !allowed && route.needs == Access.WRITE;
        String before = mustNotChange ? keys.call() : "";
        try {
            if (request.call() != allowed) {
                violations.add(description + (allowed ? " was denied" : " was served"));
            }
        } catch (IOException | StatusRuntimeException e) {
            violations.add(description + " failed: " + e);
        }
        if (mustNotChange && !keys.call().equals(before)) {
            violations.add(description + " changed a key");
        }
    }

    private static boolean send(HttpClient http, String node, Route route, String token, String origin)
            throws Exception {
        String base = route.rpc == null ? CLUSTER.nodes.node(node).url("") : "https://" + CLUSTER.address(node);
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(base + route.target))
                .method(route.method, HttpRequest.BodyPublishers.ofString(route.json()))
                .header("Content-Type", origin == null ? "application/json" : "text/plain");
        if (token != null) {
            request.header("Authorization", route.rpc == null ? "Bearer " + token : token);
        }
        if (origin != null) {
            request.header("Origin", origin);
        }
        HttpResponse<Stream<String>> response = http.send(request.build(), HttpResponse.BodyHandlers.ofLines());
        try (Stream<String> lines = response.body()) {
            // As in etcd, a denied watch is canceled within a successful response.
            boolean streams = route.target.endsWith("/watch") || route.target.startsWith("/watch");
            String first = streams ? lines.findFirst().orElse("") : String.join("", lines.toList());
            return isServed(response.statusCode(), first) && !first.contains("\"canceled\":true");
        }
    }

    private static boolean sendRaw(int port, Route route, String host, String origin) throws IOException {
        String body = route.json();
        try (RawClient client = RawClient.connect(port)) {
            client.send(
                    "%s %s HTTP/1.1\r\nHost: %s\r\nOrigin: %s\r\nContent-Type: text/plain\r\nContent-Length: %d\r\n\r\n%s"
                            .formatted(route.method, route.target, host, origin, body.length(), body));
            RawClient.Answer response = client.answer(false);
            return isServed(response.status(), response.text());
        }
    }

    private static boolean isServed(int status, String body) throws IOException {
        // Consul's lists omit denied keys.
        if (status >= 300
                && !List.of(401, 403, 404).contains(status)
                && !DENIAL.matcher(body).find()) {
            throw new IOException(status + " " + body);
        }
        return status < 300;
    }

    private static boolean isServed(Runnable rpc) {
        try {
            rpc.run();
            return true;
        } catch (StatusRuntimeException notReady) {
            return false;
        }
    }

    private static boolean call(EtcdClient client, Route route) {
        try {
            route.rpc.accept(client);
            return true;
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() != Status.Code.PERMISSION_DENIED
                    && e.getStatus().getCode() != Status.Code.UNAUTHENTICATED
                    && !DENIAL.matcher(e.getMessage()).find()) {
                throw e;
            }
            return false;
        }
    }

    private static void watch(EtcdClient client) {
        try (var stream = client.watchStream()) {
            if (stream.exchange(create(watchOf("app/k"))).getCanceled()) {
                throw Status.PERMISSION_DENIED.asRuntimeException();
            }
        }
    }
}
