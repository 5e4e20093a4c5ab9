package io.raftkv.http;

import static io.raftkv.http.RandomGrants.pick;
import static io.raftkv.it.clients.EtcdMessages.create;
import static io.raftkv.it.clients.EtcdMessages.deleteOf;
import static io.raftkv.it.clients.EtcdMessages.op;
import static io.raftkv.it.clients.EtcdMessages.prefixOf;
import static io.raftkv.it.clients.EtcdMessages.putOf;
import static io.raftkv.it.clients.EtcdMessages.rangeOf;
import static io.raftkv.it.clients.EtcdMessages.revisionIs;
import static io.raftkv.it.clients.EtcdMessages.txnOf;
import static io.raftkv.it.clients.EtcdMessages.watchOf;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.ibm.etcd.api.RequestOp;
import com.ibm.etcd.api.TxnRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.raftkv.api.Role;
import io.raftkv.api.access.Grant;
import io.raftkv.auth.Tokens;
import io.raftkv.campaign.Campaign;
import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.it.clients.EtcdClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Puts one forbidden key at any position of a request of any legal size, on every route that accepts several keys. The
 * token may write below {@code w/} and read below {@code r/}.
 */
@Tag("seeded")
final class ForbiddenKeyPropertyTest {
    private static final int TRANSACTION_MAX = 128;
    private static final int WATCHES_MAX = 150;
    /** The number of keys that fit into the default {@code limits.max_request_size}. */
    private static final int BATCH_MAX = (1 << 20) / "{'op':'delete','key':'w/00000'},".length() - 1;

    private static final List<String> CONSUL_READS = List.of("get-or-empty", "get-tree", "check-not-exists");
    private static final List<String> CONSUL_WRITES = List.of("set", "cas", "delete", "delete-cas", "delete-tree");

    @RegisterExtension
    final EtcdTestServer etcd = new EtcdTestServer();

    private final TestServer server = etcd.server;
    private String authorization;
    private EtcdClient client;

    /** One key of a request, and whether the request writes that key. */
    private record Access(String key, boolean writes) {}

    private enum Writes {
        NONE,
        SOME,
        ALL
    }

    private interface Request {
        /** Sends the request and returns whether it was denied. Any other error fails the test. */
        boolean isDenied(List<Access> accesses, Random random) throws IOException;
    }

    @BeforeEach
    void start() throws IOException {
        server.authenticator = Tokens.authenticator(server.tokens);
        server.streamsMax = 10 * WATCHES_MAX;
        server.transactions.apply(new Command.EnableConsul(Bytes.utf8("dc1")));
        etcd.start();
        authorization = server.tokens.issue(new Grant(Role.WRITE, "w/"), new Grant(Role.READ, "r/"));
        client = etcd.client.withToken(authorization.substring(authorization.lastIndexOf(' ') + 1));
    }

    /** Every fourth seed uses the largest request. The same request without the forbidden key must succeed. */
    private void check(String route, int sizeMax, Writes writes, Request request) {
        Campaign.of("a forbidden key in " + route, 4, 400).forEachSeed(seed -> {
            Random random = new Random(new SplittableRandom(seed).nextLong());
            int size = seed % 4 == 0
                    ? sizeMax
                    : 1 + random.nextInt(random.nextBoolean() ? sizeMax : Math.min(sizeMax, 300));
            List<Access> allowed = IntStream.range(0, size)
                    .mapToObj(i -> {
                        boolean written = writes == Writes.ALL || (writes == Writes.SOME && random.nextBoolean());
                        return new Access((written || random.nextBoolean() ? "w/" : "r/") + (10_000 + i), written);
                    })
                    .toList();
            long shape = random.nextLong();
            assertThat(request.isDenied(allowed, new Random(shape)))
                    .as("%d allowed keys", size)
                    .isFalse();

            for (int position : List.of(0, size - 1, random.nextInt(size), random.nextInt(size))) {
                List<Access> accesses = new ArrayList<>(allowed);
                boolean written = allowed.get(position).writes();
                accesses.set(position, new Access(written && random.nextBoolean() ? "r/other" : "x/other", written));
                List<Long> before = writeCounts();

                assertThat(request.isDenied(accesses, new Random(shape)))
                        .as("%s at position %d of %d", accesses.get(position), position, size)
                        .isTrue();
                assertThat(writeCounts()).isEqualTo(before);
            }
        });
    }

    private List<Long> writeCounts() {
        return List.of(
                (long) server.kv.asked.get(), server.transactions.header().revision());
    }

    @Test
    void shouldDenyABatch() {
        check(
                "a batch's deletes",
                BATCH_MAX,
                Writes.ALL,
                (accesses, random) -> isForbidden(
                        "/batch",
                        "{'operations':" + array(accesses, each -> "{'op':'delete','key':'" + each.key() + "'}")
                                + "}"));
        check(
                "a batch's conditions",
                BATCH_MAX,
                Writes.NONE,
                (accesses, random) -> isForbidden(
                        "/batch",
                        "{'conditions':" + array(accesses, each -> "{'revision':0,'key':'" + each.key() + "'}") + "}"));
        check(
                "a conditional batch",
                2 * TRANSACTION_MAX,
                Writes.SOME,
                (accesses, random) -> isForbidden(
                        "/batch",
                        "{'operations':%s,'conditions':%s}"
                                .formatted(
                                        array(
                                                accesses.stream()
                                                        .filter(Access::writes)
                                                        .toList(),
                                                each -> "{'op':'put','value':'v','key':'" + each.key() + "'}"),
                                        array(
                                                accesses.stream()
                                                        .filter(each -> !each.writes())
                                                        .toList(),
                                                each -> "{'exists':true,'key':'" + each.key() + "'}"))));
        check(
                "a batch's value conditions",
                TRANSACTION_MAX,
                Writes.NONE,
                (accesses, random) -> isForbidden(
                        "/batch",
                        "{'conditions':" + array(accesses, each -> "{'value':'v','key':'" + each.key() + "'}") + "}"));
    }

    @Test
    void shouldDenyABatchGet() {
        check(
                "a batch get",
                1000,
                Writes.NONE,
                (accesses, random) ->
                        isForbidden("/batch/get", "{'keys':" + array(accesses, each -> "'" + each.key() + "'") + "}"));
    }

    private boolean isForbidden(String path, String body) throws IOException {
        try (RawClient http = server.client()) {
            RawClient.Answer response = http.post(path, body.replace('\'', '"'), authorization);
            assertThat(response.status() == 200 ? "OK" : response.code())
                    .as(response.text())
                    .isIn("OK", "CONDITION_FAILED", "FORBIDDEN");
            return response.status() == 403;
        }
    }

    @Test
    void shouldDenyAConsulTransaction() {
        for (Writes writes : List.of(Writes.NONE, Writes.SOME)) {
            check("a Consul transaction", TRANSACTION_MAX, writes, (accesses, random) -> {
                String body = array(
                        accesses,
                        each -> "{'KV':{'Verb':'%s','Key':'%s'}}"
                                .formatted(pick(random, each.writes() ? CONSUL_WRITES : CONSUL_READS), each.key()));
                try (RawClient http = server.client()) {
                    RawClient.Answer response = http.put("/v1/txn", body.replace('\'', '"'), authorization);
                    assertThat(response.status()).as(response.text()).isIn(200, 409);
                    return response.text().contains("Permission denied");
                }
            });
        }
    }

    @Test
    void shouldDenyAnOperationInEitherBranchOfAnEtcdTransaction() {
        for (Writes writes : List.of(Writes.NONE, Writes.SOME)) {
            check("an etcd transaction", 2 * TRANSACTION_MAX, writes, (accesses, random) -> {
                TxnRequest.Builder transaction = txnOf();
                int half = accesses.size() / 2;
                addOperations(accesses.subList(0, half), transaction::addSuccess, 0, random);
                addOperations(accesses.subList(half, accesses.size()), transaction::addFailure, 0, random);
                return isDenied(transaction);
            });
        }
    }

    /** Adds the operations to a branch, and moves random runs of them into nested transactions. */
    private static void addOperations(List<Access> accesses, Consumer<RequestOp> branch, int depth, Random random) {
        for (int i = 0; i < accesses.size(); ) {
            if (depth < Command.RangeTransaction.NESTING_MAX && random.nextInt(8) == 0) {
                int end = i + 1 + random.nextInt(accesses.size() - i);
                TxnRequest.Builder nested = txnOf();
                addOperations(
                        accesses.subList(i, end),
                        random.nextBoolean() ? nested::addSuccess : nested::addFailure,
                        depth + 1,
                        random);
                branch.accept(RequestOp.newBuilder().setRequestTxn(nested).build());
                i = end;
            } else {
                Access access = accesses.get(i++);
                var range = random.nextBoolean() ? rangeOf(access.key()) : prefixOf(access.key());
                RequestOp write = random.nextBoolean() ? op(putOf(access.key(), "v")) : op(deleteOf(range));
                branch.accept(access.writes() ? write : op(range));
            }
        }
    }

    @Test
    void shouldDenyAComparisonAtAnyLevelOfAnEtcdTransaction() {
        check("etcd comparisons", TRANSACTION_MAX, Writes.NONE, (accesses, random) -> {
            List<TxnRequest.Builder> levels =
                    new ArrayList<>(List.of(random.nextBoolean() ? txnOf() : txnOf(op(putOf("w/a", "v")))));
            for (int depth = random.nextInt(Command.RangeTransaction.NESTING_MAX + 1); depth > 0; depth--) {
                TxnRequest.Builder outer = levels.get(levels.size() - 1);
                levels.add((random.nextBoolean() ? outer.addSuccessBuilder() : outer.addFailureBuilder())
                        .getRequestTxnBuilder());
            }
            for (int i = 0; i < accesses.size(); i++) {
                levels.get(i * levels.size() / accesses.size())
                        .addCompare(revisionIs(accesses.get(i).key(), 0));
            }
            return isDenied(levels.get(0));
        });
    }

    private boolean isDenied(TxnRequest.Builder transaction) {
        try {
            client.txn(transaction);
            return false;
        } catch (StatusRuntimeException e) {
            assertThat(e.getStatus().getCode()).as(e.getMessage()).isEqualTo(Status.Code.PERMISSION_DENIED);
            return true;
        }
    }

    @Test
    void shouldDenyATransactionOnEtcdsJsonGateway() {
        check("a JSON transaction", TRANSACTION_MAX, Writes.SOME, (accesses, random) -> {
            String operations = array(
                    accesses,
                    each -> "{'%s':{'key':'%s'}}"
                            .formatted(
                                    each.writes() ? "request_put" : "request_range",
                                    Base64.getEncoder()
                                            .encodeToString(each.key().getBytes(StandardCharsets.UTF_8))));
            try (RawClient http = RawClient.connect(etcd.port).readingChunks()) {
                RawClient.Answer response =
                        http.post("/v3/kv/txn", ("{'success':" + operations + "}").replace('\'', '"'), authorization);
                assertThat(response.status()).as(response.text()).isIn(200, 403);
                return response.status() == 403;
            }
        });
    }

    @Test
    void shouldDenyOneWatchOfAnEtcdStream() {
        check("an etcd watch stream", WATCHES_MAX, Writes.NONE, (accesses, random) -> {
            boolean denied = false;
            try (var stream = client.watchStream()) {
                for (Access access : accesses) {
                    String reason =
                            stream.exchange(create(watchOf(access.key()))).getCancelReason();
                    assertThat(reason).isIn("", access.key().startsWith("x/") ? "etcdserver: permission denied" : "");
                    denied |= !reason.isEmpty();
                }
            }
            return denied;
        });
    }

    private static String array(List<Access> accesses, Function<Access, String> element) {
        return accesses.stream().map(element).collect(joining(",", "[", "]"));
    }
}
