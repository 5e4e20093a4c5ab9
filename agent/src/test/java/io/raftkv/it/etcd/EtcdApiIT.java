package io.raftkv.it.etcd;

import static io.raftkv.it.clients.EtcdMessages.create;
import static io.raftkv.it.clients.EtcdMessages.deleteOf;
import static io.raftkv.it.clients.EtcdMessages.op;
import static io.raftkv.it.clients.EtcdMessages.prefixOf;
import static io.raftkv.it.clients.EtcdMessages.progressRequest;
import static io.raftkv.it.clients.EtcdMessages.putOf;
import static io.raftkv.it.clients.EtcdMessages.rangeOf;
import static io.raftkv.it.clients.EtcdMessages.revisionIs;
import static io.raftkv.it.clients.EtcdMessages.txnOf;
import static io.raftkv.it.clients.EtcdMessages.utf8;
import static io.raftkv.it.clients.EtcdMessages.watchOf;
import static io.raftkv.it.etcd.SecuredEtcdCluster.ADMIN;
import static io.raftkv.it.etcd.SecuredEtcdCluster.CERT_AUTH_NODE;
import static io.raftkv.it.etcd.SecuredEtcdCluster.NODE_WITHOUT_ETCD_PORT;
import static io.raftkv.it.etcd.SecuredEtcdCluster.TOKEN_AUTH_NODE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.ibm.etcd.api.AuthGrpc;
import com.ibm.etcd.api.AuthenticateRequest;
import com.ibm.etcd.api.DefragmentRequest;
import com.ibm.etcd.api.KVGrpc;
import com.ibm.etcd.api.LeaseGrantRequest;
import com.ibm.etcd.api.LeaseGrpc;
import com.ibm.etcd.api.MaintenanceGrpc;
import com.ibm.etcd.api.RequestOp;
import com.ibm.etcd.api.SnapshotRequest;
import com.ibm.etcd.api.WatchRequest;
import com.ibm.etcd.api.WatchResponse;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.raftkv.api.Role;
import io.raftkv.api.access.CreateTokenRequest;
import io.raftkv.api.access.Grant;
import io.raftkv.api.access.TokenSecretFormat;
import io.raftkv.it.clients.EtcdClient;
import io.raftkv.it.clients.EtcdStream;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.Http;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.TokenAdministrator;
import io.raftkv.tls.IssuedCertificate;
import io.raftkv.util.DaemonThreads;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestClassOrder;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests the etcd API on one secured cluster, mostly through the followers of a leader that has no etcd port.
 *
 * <p>In JSON gateway requests, {@code <text>} is sent as the Base64 encoding of the text. The result of
 * {@code callAsText} is the HTTP status, followed by the body or by the gRPC code and error message.
 */
@TestClassOrder(ClassOrderer.OrderAnnotation.class)
final class EtcdApiIT {
    private static final SecuredEtcdCluster CLUSTER = new SecuredEtcdCluster();
    private static EtcdClient anonymous;
    private static EtcdClient certificateClient;
    private static boolean failed;

    // These calls stay idle while the other tests run, until AfterIdling checks them.
    private static EtcdStream<WatchRequest, WatchResponse> idleWatch;
    private static EtcdStream<WatchRequest, WatchResponse> notifiedWatch;
    private static List<CompletableFuture<GatewayClient.Lines>> waitingLocks;

    @RegisterExtension
    static final AfterTestExecutionCallback FAILURES =
            context -> failed |= context.getExecutionException().isPresent();

    @BeforeAll
    static void startAndEnable() throws IOException {
        CLUSTER.start();
        anonymous = CLUSTER.connect(TOKEN_AUTH_NODE, null);
        certificateClient = CLUSTER.connectAs("writer", Grant.of(Role.WRITE));
        assertThatThrownBy(() -> certificateClient.put("a", "v")).hasMessageContaining("raftkvctl etcd enable");
        EtcdClient.enableApi(CLUSTER.makeLeader(NODE_WITHOUT_ETCD_PORT), "Authorization", "Bearer " + ADMIN);
        idleWatch = certificateClient.watch(watchOf("idle"));
        notifiedWatch = certificateClient.watch(watchOf("idle").setProgressNotify(true));
        certificateClient.put("held-HTTP_1_1/1", "");
        certificateClient.put("held-HTTP_2/1", "");
        waitingLocks = Stream.of(HttpClient.Version.values())
                .map(version -> CLUSTER.gateway(version, ADMIN)
                        .start(
                                "lock/lock",
                                "{'name':<held-%s>,'lease':%d}".formatted(version, certificateClient.grant(3600))))
                .toList();
    }

    @AfterAll
    static void stop() {
        CLUSTER.close(failed);
    }

    private abstract static class OnCluster implements EtcdFixture {
        @Override
        public EtcdClient client() {
            return anonymous.withToken(ADMIN);
        }

        @Override
        public EtcdClient otherClient() {
            return certificateClient;
        }

        @Override
        public GatewayClient gateway(HttpClient.Version version) {
            return CLUSTER.gateway(version, ADMIN);
        }
    }

    @Nested
    final class OnFollower extends OnCluster implements RpcContract {
        /** A client that comes from a more current node would otherwise move backward, and receive events twice. */
        @Test
        void shouldNotReportProgressBelowTheStartOfAnyWatch() {
            String key = newPrefix();
            long seenElsewhere = client().put(key, "1") + 1;
            try (var stream = client().watch(watchOf(key))) {
                stream.exchange(progressRequest());
                stream.exchange(create(watchOf(newPrefix()).setStartRevision(seenElsewhere + 1)));
                stream.send(progressRequest());
                // This round trip gives the node time to handle the progress request before the next write.
                client().range(rangeOf(key));

                client().put(key, "2");

                assertThat(List.of(stream.next(), stream.next()))
                        .filteredOn(response -> response.getWatchId() == -1)
                        .singleElement()
                        .satisfies(progress ->
                                assertThat(progress.getHeader().getRevision()).isGreaterThanOrEqualTo(seenElsewhere));
            }
        }

        @Test
        void shouldReportUnsupportedFeatures() throws IOException {
            assertThatThrownBy(() -> client().call(
                                    MaintenanceGrpc.getDefragmentMethod(), DefragmentRequest.getDefaultInstance()))
                    .hasMessageContainingAll("UNIMPLEMENTED", "raftkvctl compact");
            assertThatThrownBy(() ->
                            client().call(MaintenanceGrpc.getSnapshotMethod(), SnapshotRequest.getDefaultInstance()))
                    .hasMessageContainingAll("UNIMPLEMENTED", "raftkvctl backup create");
            assertThat(gateway().callAsText("auth/user/add", "{}"))
                    .startsWith("501 12")
                    .endsWith("raftkvctl token");
            assertCode(
                    Code.UNIMPLEMENTED,
                    () -> client().call(
                                    LeaseGrpc.getLeaseGrantMethod(),
                                    LeaseGrantRequest.newBuilder().setID(1).build()));
        }

        @Test
        void shouldRejectOversizedAndDeeplyNestedJson() throws IOException {
            String put = "{'key':<" + newPrefix() + ">,'value':<%s>}";
            String nested = "{'success':[{'request_txn':";

            assertThat(gateway().callAsText("kv/put", put.formatted("x".repeat(1_500_000))))
                    .isEqualTo("200 {}");
            for (int length : new int[] {1_600_000, 8_000_000}) {
                assertThat(gateway().callAsText("kv/put", put.formatted("x".repeat(length))))
                        .isEqualTo("400 3 etcdserver: request is too large");
            }
            assertThat(gateway()
                            .callAsText(
                                    "kv/txn",
                                    nested.repeat(8) + "{'success':[{'request_range':{'key':<a>}}]}" + "}]}".repeat(8)))
                    .startsWith("200 ");
            for (int levels : new int[] {9, 50_000}) {
                assertThat(gateway().callAsText("kv/txn", nested.repeat(levels) + "{}" + "}]}".repeat(levels)))
                        .isEqualTo("400 3 transactions can be nested only 8 levels deep");
            }
            assertThat(gateway().callAsText("kv/txn", "{'success':[" + "{},".repeat(500_000) + "{}]}"))
                    .endsWith("too many operations in txn request");
            assertThat(gateway().callAsText("kv/txn", "{'compare':[{'key':<a>,'target':'mod'}]}"))
                    .isEqualTo("400 3 field 'target' must be one of [VERSION, CREATE, MOD, VALUE, LEASE]");
        }

        @Test
        void shouldKeepARetriedLockCallQueuedWhenTheFirstCallIsCanceled() throws IOException {
            String name = newPrefix() + "lock";
            String holderKey = gateway()
                    .call("lock/lock", "{'name':<%s>}".formatted(name))
                    .required("key")
                    .toString();
            long lease = client().grant(60);
            String key = name + "/" + Long.toHexString(lease);
            var first = startLockCall(name, lease);
            Await.that(
                    "the first call waits",
                    client().timeout(),
                    () -> client().range(rangeOf(key)).getCount() == 1);
            var second = gateway().start("lock/lock", "{'name':<%s>,'lease':%d}".formatted(name, lease));
            Await.that(
                    "the second call waits",
                    client().timeout(),
                    () -> client().range(rangeOf(key)).getKvs(0).getVersion() == 2);

            first.close();
            // This round trip gives the node time to handle the cancellation before the unlock.
            client().range(rangeOf(key));
            gateway().call("lock/unlock", "{'key':" + holderKey + "}");

            assertThat(second.orTimeout(30, TimeUnit.SECONDS).join().status()).isEqualTo(200);
            assertThat(client().range(rangeOf(key)).getKvs(0).getVersion()).isEqualTo(2);
        }

        /**
         * A retried Lock call rewrites the waiter's key. If that call is canceled, its node deletes the key unless the
         * key's revision has changed. The test imitates both writes, and lets the first call win the lock between them.
         */
        @Test
        void shouldKeepAGrantedLockDespiteTheLateCleanupOfARetriedCall() throws IOException {
            String name = newPrefix() + "lock";
            String holderKey = gateway()
                    .call("lock/lock", "{'name':<%s>}".formatted(name))
                    .required("key")
                    .toString();
            long lease = client().grant(60);
            String key = name + "/" + Long.toHexString(lease);
            try (var first = startLockCall(name, lease)) {
                Await.that(
                        "the first call waits",
                        client().timeout(),
                        () -> client().range(rangeOf(key)).getCount() == 1);
                client().put(putOf(key, "").setLease(lease));
                long rewriteRevision = client().range(rangeOf(key)).getKvs(0).getModRevision();
                gateway().call("lock/unlock", "{'key':" + holderKey + "}");
                assertThat(first.next().getKey().toStringUtf8()).isEqualTo(key);

                gateway()
                        .call(
                                "kv/txn",
                                "{'compare':[{'key':<%s>,'target':'MOD','mod_revision':%d}],'success':[{'request_delete_range':{'key':<%s>}}]}"
                                        .formatted(key, rewriteRevision, key));

                assertThat(client().range(rangeOf(key)).getCount())
                        .as("the holder's key")
                        .isOne();
            }
        }

        @Test
        void shouldAdviseRemovingTheTrailingSlashOfAnEndpointUrl() throws IOException {
            GatewayClient withTrailingSlash = new GatewayClient(
                    gateway().http(), gateway().url() + "/", gateway().token());

            assertThat(withTrailingSlash.call("kv/range", "{}").path("error").asText())
                    .contains("remove the slash");
        }

        @Test
        void shouldGrantLeasesBetweenTwoSecondsAnd366Days() {
            long max = Duration.ofDays(366).toSeconds();

            assertThat(Stream.of(1L, 2L, 3L, max)
                            .map(ttl -> client().call(
                                            LeaseGrpc.getLeaseGrantMethod(),
                                            LeaseGrantRequest.newBuilder()
                                                    .setTTL(ttl)
                                                    .build())
                                    .getTTL()))
                    .containsExactly(2L, 2L, 3L, max);
            assertError(Code.OUT_OF_RANGE, "too large lease TTL", () -> client().grant(max + 1));
        }

        @Test
        @Tag("weekly-processes")
        void shouldListUpTo10000KeysOfALease() {
            String prefix = newPrefix();
            long lease = client().grant(3600);
            for (int first = 0; first < 10_000; first += 125) {
                client().txn(txnOf(IntStream.range(first, first + 125)
                        .mapToObj(i -> op(putOf(prefix + i, "").setLease(lease)))
                        .toArray(RequestOp[]::new)));
            }

            assertThat(client().timeToLive(lease, true).getKeysCount()).isEqualTo(10_000);
            client().put(putOf(prefix, "").setLease(lease));
            assertCode(Code.INVALID_ARGUMENT, () -> client().timeToLive(lease, true));
        }

        /**
         * A restore raises the revision by at least 2^32. If the restore is rolled back, clients may still resume from
         * such a revision, and must not wait for it. The test only imitates that revision.
         */
        @Test
        void shouldCancelAWatchFromALaterEpochAsCompacted() {
            String key = newPrefix();
            long revisionOfNextEpoch = client().put(key, "v") + (1L << 32);

            try (var watch = client().watch(watchOf(key).setStartRevision(revisionOfNextEpoch))) {
                assertThat(watch.next().getCompactRevision()).isPositive();
            }
        }

        @Test
        void shouldKeepServingWhileDrained() throws IOException {
            String key = newPrefix();
            TestNode node = CLUSTER.nodes.node(TOKEN_AUTH_NODE);
            try (var earlier = client().watch(watchOf(key))) {
                assertThat(TokenAdministrator.send(node, ADMIN, "POST /admin/drain", "")
                                .text())
                        .contains("\"drained\"");
                try (var later = client().watch(watchOf(key))) {
                    client().put(putOf(key, "v").setLease(client().grant(60)));
                    assertThat(earlier.next().getEventsList())
                            .hasSize(1)
                            .isEqualTo(later.next().getEventsList());
                }
                assertThat(values(prefixOf(key))).containsExactly("v");
            } finally {
                TokenAdministrator.send(node, ADMIN, "POST /admin/undrain", "");
            }
        }
    }

    @Nested
    final class Access extends OnCluster {
        private final String prefix = newPrefix();
        private final Grant grant = new Grant(Role.WRITE, prefix);

        @Test
        void shouldExecuteACrossSiteRequestOnlyIfItHasAToken() throws Exception {
            EtcdClient reader = CLUSTER.connectAs("browser", grant);
            HttpClient browser = CLUSTER.browser("browser");
            String foreign = "https://elsewhere.example";

            assertThat(putAsText(browser, "Origin", foreign)).isEqualTo(403);
            assertThat(reader.range(rangeOf(prefix)).getCount()).isZero();

            assertThat(putAsText(browser, "Accept", "*/*")).isEqualTo(200);
            assertThat(putAsText(browser, "Origin", foreign, "Authorization", ADMIN))
                    .isEqualTo(200);
            assertThat(putAsText(browser, "Origin", foreign, "Grpc-Metadata-Token", ADMIN))
                    .isEqualTo(200);
        }

        private int putAsText(HttpClient client, String... headers) throws Exception {
            HttpRequest request = HttpRequest.newBuilder(
                            URI.create("https://" + CLUSTER.address(CERT_AUTH_NODE) + "/v3/kv/put"))
                    .header("Content-Type", "text/plain")
                    .headers(headers)
                    .POST(HttpRequest.BodyPublishers.ofString(GatewayClient.expand("{'key':<%s>}".formatted(prefix))))
                    .build();
            return client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
        }

        @Test
        void shouldLogInWithTokenNameAndSecret() {
            String secret = CLUSTER.tokens.create("login", grant);

            anonymous.withToken(logIn("login", secret)).put(prefix, "v");

            String rejected = "authentication failed, invalid user ID or password";
            assertError(Code.INVALID_ARGUMENT, rejected, () -> logIn("writer", secret));
            assertError(Code.INVALID_ARGUMENT, rejected, () -> logIn("login", TokenSecretFormat.random()));
            assertError(Code.INVALID_ARGUMENT, rejected, () -> logIn("writer", "certificate:writer"));
            // The rest of the request takes 15 bytes.
            assertError(Code.INVALID_ARGUMENT, rejected, () -> logIn("login", "x".repeat(1024 - 15)));
            assertError(Code.INVALID_ARGUMENT, "request is too large", () -> logIn("login", "x".repeat(1025 - 15)));
            assertError(
                    Code.UNAUTHENTICATED,
                    "invalid auth token",
                    () -> anonymous.withToken("certificate:writer").put(prefix, "v"));
        }

        @Test
        @Tag("weekly-processes")
        void shouldAuditALoginWithARevokedTokenUnderItsName() {
            String secret = CLUSTER.tokens.create("leaked", grant);
            CLUSTER.tokens.change("DELETE /admin/tokens?name=leaked", null);

            // Rejections are audited at a limited rate.
            Await.that("the login is audited", Duration.ofMinutes(2), () -> {
                assertCode(Code.INVALID_ARGUMENT, () -> logIn("leaked", secret));
                return TokenAdministrator.send(CLUSTER.nodes.node(TOKEN_AUTH_NODE), ADMIN, "GET /admin/audit", null)
                        .json()
                        .findParents("status")
                        .stream()
                        .map(JsonNode::toString)
                        .anyMatch(entry -> entry.contains("Auth/Authenticate") && entry.contains("leaked"));
            });
        }

        @Test
        void shouldAuthenticateBeforeParsing() {
            for (String rpc : List.of(
                    "KV/Range",
                    "KV/Put",
                    "KV/DeleteRange",
                    "KV/Txn",
                    "KV/Compact",
                    "Watch/Watch",
                    "Lease/LeaseGrant",
                    "Lease/LeaseRevoke",
                    "Lease/LeaseKeepAlive",
                    "Lease/LeaseTimeToLive",
                    "Maintenance/Alarm")) {
                assertError(
                        Code.INVALID_ARGUMENT,
                        "user name is empty",
                        () -> sendInvalidMessage(anonymous, "etcdserverpb." + rpc));
                assertThatThrownBy(() -> sendInvalidMessage(client(), "etcdserverpb." + rpc))
                        .hasMessageContaining("not a valid protobuf message");
            }
        }

        @Test
        void shouldConfineTokenToItsPrefixUntilRevoked() {
            assertConfinedUntilRevoked("app", anonymous.withToken(CLUSTER.tokens.create("app", grant)));
        }

        @Test
        void shouldConfineCertificateToItsPrefixUntilRevoked() throws IOException {
            assertConfinedUntilRevoked("apiserver", CLUSTER.connectAs("apiserver", grant));
        }

        private void assertConfinedUntilRevoked(String name, EtcdClient confined) {
            long lease = confined.grant(60);
            long revision =
                    confined.put(putOf(prefix, "v").setLease(lease)).getHeader().getRevision();
            assertThat(confined.range(prefixOf(prefix)).getCount()).isOne();
            List<ThrowingCallable> denied = List.of(
                    () -> confined.put("other", "v"),
                    () -> confined.range(rangeOf("other")),
                    () -> confined.range(rangeOf(prefix).setRangeEnd(utf8("\0"))),
                    () -> confined.delete(deleteOf(prefixOf("/"))),
                    () -> confined.txn(txnOf().addCompare(revisionIs("other", 0))),
                    () -> confined.txn(txnOf(op(putOf(prefix, "v"))).addFailure(op(rangeOf("other")))),
                    () -> confined.compact(revision));
            denied.forEach(rpc -> assertError(Code.PERMISSION_DENIED, "permission denied", rpc));
            long foreignLease = certificateClient.grant(60);
            assertCode(Code.NOT_FOUND, () -> confined.revoke(foreignLease));
            assertCode(Code.NOT_FOUND, () -> confined.put(putOf(prefix, "v").setLease(foreignLease)));
            certificateClient.put(putOf("other", "v").setLease(foreignLease));
            assertThat(confined.timeToLive(foreignLease, false).getTTL()).isPositive();
            assertCode(Code.PERMISSION_DENIED, () -> confined.timeToLive(foreignLease, true));

            try (var watch = confined.watch(watchOf(prefix + "quiet"));
                    var renewals = confined.keepAlive()) {
                assertThat(watch.exchange(create(watchOf("/"))).getCancelReason())
                        .endsWith("etcdserver: permission denied");
                assertThat(renewals.exchange(LeaseContract.renewal(lease)).getTTL())
                        .isEqualTo(60);

                CLUSTER.tokens.change("DELETE /admin/tokens?name=" + name, null);

                assertCode(Code.UNAUTHENTICATED, watch::next);
                assertCode(Code.UNAUTHENTICATED, () -> renewals.exchange(LeaseContract.renewal(lease)));
                assertCode(Code.UNAUTHENTICATED, () -> confined.put(prefix, "v"));
            }
        }

        @Test
        void shouldApplyTheSameAccessRulesToTheGatewayLocksAndNestedTransactions() throws IOException {
            String secret = TokenSecretFormat.random();
            CLUSTER.tokens.change(
                    "POST /admin/tokens",
                    new CreateTokenRequest(
                            "gateway",
                            TokenSecretFormat.hash(secret),
                            List.of(grant, new Grant(Role.READ, "shared/")),
                            null));
            GatewayClient unknown = CLUSTER.gateway(HttpClient.Version.HTTP_1_1, null);
            GatewayClient confined = CLUSTER.gateway(
                    HttpClient.Version.HTTP_1_1,
                    unknown.call("auth/authenticate", "{'name':'gateway','password':'" + secret + "'}")
                            .required("token")
                            .asText());
            String leader = "{'leader':{'key':<shared/a/1>}}";

            for (String path : List.of("kv/txn", "watch", "lock/lock")) {
                assertThat(unknown.callAsText(path, "{invalid")).isEqualTo("400 3 etcdserver: user name is empty");
            }
            assertThat(List.of(
                            confined.callAsText("lock/lock", "{'name':<shared/a>}"),
                            confined.callAsText("lock/unlock", "{'key':<shared/a/1>}"),
                            confined.callAsText("election/campaign", "{'name':<shared/a>}"),
                            confined.callAsText("election/proclaim", leader),
                            confined.callAsText("election/resign", leader),
                            confined.callAsText("election/leader", "{'name':<other>}"),
                            confined.callAsText("election/observe", "{'name':<other>}"),
                            confined.callAsText(
                                    "kv/txn", "{'failure':[{'request_txn':{'compare':[{'key':<other>}]}}]}"),
                            confined.callAsText(
                                    "kv/txn",
                                    "{'failure':[{'request_txn':{'failure':[{'request_put':{'key':<shared/a>}}]}}]}")))
                    .containsOnly("403 7 etcdserver: permission denied");
            assertThat(confined.callAsText(
                            "kv/txn",
                            "{'success':[{'request_txn':{'success':[{'request_put':{'key':<%s>,'lease':%d}}]}}]}"
                                    .formatted(prefix, certificateClient.grant(60))))
                    .startsWith("404 5 ");
            try (var watch = confined.open("watch", "{'create_request':{'key':<%s>}}".formatted(prefix))) {
                watch.next();
                CLUSTER.tokens.change("DELETE /admin/tokens?name=gateway", null);

                assertThat(watch.next().at("/error/grpc_code").asInt()).isEqualTo(16);
            }
        }

        @Test
        void shouldRejectWritesOfReader() {
            EtcdClient reader = anonymous.withToken(CLUSTER.tokens.create("reader", Grant.of(Role.READ)));

            assertThat(reader.txn(txnOf(op(prefixOf(prefix)))).getSucceeded()).isTrue();
            assertCode(Code.PERMISSION_DENIED, () -> reader.txn(txnOf(op(putOf(prefix, "v")))));
        }

        @Test
        void shouldRejectCertificateWithoutIdentityOrFromOtherCa() {
            CLUSTER.tokens.create("secret-only", grant);

            assertCode(
                    Code.UNAUTHENTICATED,
                    () -> CLUSTER.connect(CERT_AUTH_NODE, CLUSTER.clientCa.client("secret-only"))
                            .put(prefix, "v"));
            for (IssuedCertificate untrusted : Arrays.asList(null, CLUSTER.nodeCa.client("writer"))) {
                assertThatThrownBy(() -> CLUSTER.connect(CERT_AUTH_NODE, untrusted)
                                .withToken(ADMIN)
                                .put(prefix, "v"))
                        .isInstanceOf(StatusRuntimeException.class);
            }
            assertThat(values(rangeOf(prefix))).isEmpty();
        }

        @Test
        void shouldRejectForwardedIdentityWithoutValidSignature() throws IOException {
            String leader = CLUSTER.nodes.awaitLeader().url("/etcdserverpb.KV/Txn");
            for (String identity : List.of("writer", "0".repeat(64) + " writer")) {
                assertThat(Http.send(
                                        "POST",
                                        leader,
                                        new byte[5],
                                        "X-Raftkv-Forwarded",
                                        "1",
                                        "X-Raftkv-Identity",
                                        identity)
                                .status())
                        .isEqualTo(404);
                assertError(
                        Code.INVALID_ARGUMENT,
                        "user name is empty",
                        () -> anonymous
                                .withHeader("X-Raftkv-Forwarded", "1")
                                .withHeader("X-Raftkv-Identity", identity)
                                .put(prefix, "v"));
            }
        }

        @Test
        void shouldKeepEachApiOnItsOwnPort() throws IOException {
            String url = "https://" + CLUSTER.address(TOKEN_AUTH_NODE);

            assertThat(Http.send("GET", url + "/version", null).text()).contains("etcdserver");
            assertThat(Http.send("GET", url + "/health", null).json()).hasToString("{\"health\":\"true\"}");
            assertThat(Http.send("GET", url + "/cluster/nodes", null, "Authorization", "Bearer " + ADMIN)
                            .status())
                    .isEqualTo(404);
            assertCode(Code.UNIMPLEMENTED, () -> sendInvalidMessage(client(), "admin/undrain"));
            assertThat(TokenAdministrator.send(
                                    CLUSTER.nodes.node(TOKEN_AUTH_NODE), ADMIN, "POST /etcdserverpb.KV/Txn", "")
                            .status())
                    .isEqualTo(404);
        }

        private String logIn(String name, String password) {
            return anonymous
                    .call(
                            AuthGrpc.getAuthenticateMethod(),
                            AuthenticateRequest.newBuilder()
                                    .setName(name)
                                    .setPassword(password)
                                    .build())
                    .getToken();
        }

        private void sendInvalidMessage(EtcdClient sender, String path) {
            MethodDescriptor.Marshaller<InputStream> raw = new MethodDescriptor.Marshaller<>() {
                @Override
                public InputStream stream(InputStream value) {
                    return value;
                }

                @Override
                public InputStream parse(InputStream stream) {
                    return stream;
                }
            };
            sender.call(
                    KVGrpc.getPutMethod().toBuilder(raw, raw)
                            .setFullMethodName(path)
                            .build(),
                    new ByteArrayInputStream(new byte[] {-1}));
        }
    }

    @Nested
    @Order(Integer.MAX_VALUE - 1)
    final class AfterIdling extends OnCluster {
        /** Two notifications take 30 seconds, which exceeds the port's stream timeout. */
        @Test
        void shouldKeepWatchesAndLockCallsOpenAndNotifyOnlyOnRequest() {
            assertThat(List.of(notifiedWatch.next(), notifiedWatch.next()))
                    .allMatch(progress -> progress.getEventsCount() == 0 && !progress.getCanceled());

            client().put("idle", "v");

            assertThat(idleWatch.next().getEventsList()).hasSize(1);
            assertThat(idleWatch.exchange(progressRequest()).getWatchId()).isEqualTo(-1);

            assertThat(waitingLocks).noneMatch(CompletableFuture::isDone);
            Stream.of(HttpClient.Version.values())
                    .forEach(version -> client().delete(deleteOf(rangeOf("held-" + version + "/1"))));
            assertThat(waitingLocks)
                    .allMatch(
                            lock -> lock.orTimeout(30, TimeUnit.SECONDS).join().status() == 200);
        }
    }

    @Nested
    @Order(Integer.MAX_VALUE)
    final class WhileStopping extends OnCluster {
        private final AtomicInteger acknowledged = new AtomicInteger();
        private final Queue<Status> failures = new ConcurrentLinkedQueue<>();

        @Test
        void shouldFinishSentWritesAndEndWatches() {
            TestNode leader = CLUSTER.makeLeader(TOKEN_AUTH_NODE);
            String key = newPrefix();
            IntStream.range(0, 8).forEach(i -> DaemonThreads.start("writer", () -> writeUntilFailure(key)));
            Await.that("the clients are writing", client().timeout(), () -> acknowledged.get() > 100);

            try (var watch = client().watch(watchOf(newPrefix()))) {
                assertThat(leader.terminate()).isZero();
                assertThatThrownBy(watch::next).hasMessageContainingAll("UNAVAILABLE", "stopping");
            }

            // A writer may not have counted its last response yet.
            long applied = certificateClient.range(rangeOf(key)).getKvs(0).getVersion();
            Await.that(
                    "every applied write is acknowledged",
                    TestCluster.LEADER_WITHIN,
                    () -> acknowledged.get() == applied);
            assertThat(failures).isEmpty();
            assertThat(leader.logText()).doesNotContain("did not stop cleanly");
        }

        /** After a GOAWAY, an unsent write waits for another connection, as it does in the Go client. */
        private void writeUntilFailure(String key) {
            try {
                while (failures.isEmpty()) {
                    KVGrpc.newBlockingStub(client().channel())
                            .withWaitForReady()
                            .put(putOf(key, "v").build());
                    acknowledged.incrementAndGet();
                }
            } catch (StatusRuntimeException e) {
                failures.add(e.getStatus());
            }
        }
    }
}
