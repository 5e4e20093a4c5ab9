package io.raftkv.http;

import static io.raftkv.http.RandomGrants.KEYS;
import static io.raftkv.it.clients.EtcdMessages.create;
import static io.raftkv.it.clients.EtcdMessages.deleteOf;
import static io.raftkv.it.clients.EtcdMessages.op;
import static io.raftkv.it.clients.EtcdMessages.prefixOf;
import static io.raftkv.it.clients.EtcdMessages.putOf;
import static io.raftkv.it.clients.EtcdMessages.rangeOf;
import static io.raftkv.it.clients.EtcdMessages.revisionIs;
import static io.raftkv.it.clients.EtcdMessages.txnOf;
import static io.raftkv.it.clients.EtcdMessages.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.ibm.etcd.api.RangeRequest;
import com.ibm.etcd.api.RequestOp;
import com.ibm.etcd.api.TxnRequest;
import com.ibm.etcd.api.WatchCreateRequest;
import com.ibm.etcd.api.WatchResponse;
import io.raftkv.api.Role;
import io.raftkv.api.access.Grant;
import io.raftkv.auth.Tokens;
import io.raftkv.campaign.Campaign;
import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.it.clients.EtcdClient;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the access rules in etcd-api.md. */
@Tag("seeded")
final class EtcdPermissionsTest {
    private static final String DENIED = "etcdserver: permission denied";

    @RegisterExtension
    final EtcdTestServer etcd = new EtcdTestServer();

    private final TestServer server = etcd.server;

    private void start() throws IOException {
        server.authenticator = Tokens.authenticator(server.tokens);
        etcd.start();
    }

    @Test
    void shouldAllowAnOperationOnlyIfOneGrantCoversItsWholeRange() throws IOException {
        start();
        Campaign.of("etcd grants", 40, 2000).forEachSeed(seed -> {
            Random random = new Random(seed);
            RandomGrants token = RandomGrants.draw(random);
            EtcdClient client = clientOf(token.issue(server.tokens));
            int first = random.nextInt(KEYS.size());
            List<String> keys = KEYS.subList(first, Math.min(KEYS.size(), first + 1 + random.nextInt(4)));
            RangeRequest.Builder range = rangeOver(keys, random);
            // Only a new value takes a revision, and checkReads expects the revisions to be in key order.
            KEYS.forEach(key -> server.transactions.set(key, "v" + seed));

            checkReads(client, range, keys, token.allow(Role.READ, keys));
            checkWrites(client, op(putOf(keys.get(0), "w")), token.allow(Role.WRITE, keys.subList(0, 1)));
            check(
                    token.allow(Role.WRITE, keys),
                    () -> assertThat(client.delete(deleteOf(range)).getDeleted())
                            .isEqualTo(keys.size()));
            checkWrites(client, op(deleteOf(range)), token.allow(Role.WRITE, keys));
        });
    }

    private void checkReads(EtcdClient client, RangeRequest.Builder range, List<String> keys, boolean allowed) {
        for (var order : List.of(RangeRequest.SortTarget.KEY, RangeRequest.SortTarget.MOD)) {
            check(
                    allowed,
                    () -> assertThat(client.range(range.clone().setSortTarget(order))
                                    .getKvsList())
                            .extracting(entry -> entry.getKey().toStringUtf8())
                            .isEqualTo(keys));
        }
        TxnRequest.Builder comparison =
                txnOf().addCompare(revisionIs(keys.get(0), 0).setRangeEnd(range.getRangeEnd()));
        for (var transaction : List.of(comparison, txnOf(nested(comparison)), txnOf().addFailure(op(range)))) {
            check(allowed, () -> client.txn(transaction));
        }
        try (var stream = client.watchStream()) {
            WatchResponse created = stream.exchange(create(
                    WatchCreateRequest.newBuilder().setKey(range.getKey()).setRangeEnd(range.getRangeEnd())));
            assertThat(created.getCancelReason()).isEqualTo(allowed ? "" : DENIED);
        }
    }

    /** An operation needs its permission even in the branch that does not run. */
    private void checkWrites(EtcdClient client, RequestOp write, boolean allowed) {
        for (var transaction : List.of(txnOf(write), txnOf().addFailure(write), txnOf(nested(txnOf(write))))) {
            check(allowed, () -> client.txn(transaction));
        }
    }

    private void check(boolean allowed, Runnable request) {
        if (allowed) {
            request.run();
        } else {
            assertRejected(DENIED, request::run);
        }
    }

    @Test
    void shouldRequireReadAccessForTheReadsOfAWritingTransaction() throws IOException {
        start();
        EtcdClient client = clientOf(server.tokens.issue(new Grant(Role.WRITE, "a"), new Grant(Role.READ, "b")));
        RequestOp write = op(putOf("a", "v"));

        assertRejected(DENIED, () -> client.txn(txnOf(write, op(rangeOf("c")))));
        assertRejected(DENIED, () -> client.txn(txnOf(write).addCompare(revisionIs("c", 0))));
        assertThat(client.txn(txnOf(write, op(rangeOf("b"))).addCompare(revisionIs("b", 0)))
                        .getSucceeded())
                .isTrue();
    }

    @Test
    void shouldStayWithinTheRangeAcrossChunks() throws IOException {
        start();
        KEYS.forEach(key -> server.transactions.set(key, key.equals("aa") ? "v".repeat(4 << 20) : "v"));
        EtcdClient client = clientOf(server.tokens.issue(new Grant(Role.READ, "a")));

        assertThat(client.range(prefixOf("a")).getKvsList())
                .extracting(entry -> entry.getKey().toStringUtf8())
                .containsExactly("a", "aa", "ab", "ac");
    }

    @Test
    void shouldCompactOnlyWithWriteAccessToTheCompactionKey() throws IOException {
        start();
        EtcdClient application = clientOf(server.tokens.issue(new Grant(Role.WRITE, "a"), Grant.of(Role.READ)));
        long old = application.put("a", "1");
        long current = application.put("a", "2");
        assertRejected(DENIED, () -> application.compact(current));

        clientOf(server.tokens.issue(new Grant(Role.WRITE, "compact_rev_key"))).compact(current);

        assertRejected(
                "has been compacted", () -> application.range(rangeOf("a").setRevision(old)));
    }

    @Test
    void shouldTreatAnotherTokensLeaseAsMissingOnlyInTheBranchThatRuns() throws IOException {
        // The fake keeps sessions and keys in separate states, so both must open the session as their first revision.
        server.transactions.apply(new Command.OpenSession(60_000, Bytes.EMPTY, Bytes.utf8("owner")));
        start();
        EtcdClient owner = clientOf(server.tokens.issue("owner", new Grant(Role.WRITE, "a")));
        EtcdClient other = clientOf(server.tokens.issue("other", new Grant(Role.WRITE, "a")));
        long lease = owner.grant(60);
        RequestOp leased = op(putOf("a", "v").setLease(lease));

        assertRejected("requested lease not found", () -> other.txn(txnOf(leased)));
        other.txn(txnOf(op(putOf("ab", "v"))).addFailure(leased));
        owner.txn(txnOf(leased).addCompare(revisionIs("a", 0)));

        assertThat(other.range(rangeOf("a")).getKvs(0).getLease()).isEqualTo(lease);
        assertThat(other.range(rangeOf("ab")).getKvs(0).getValue()).isEqualTo(utf8("v"));
    }

    private void assertRejected(String error, ThrowingCallable request) {
        long revision = server.transactions.header().revision();
        assertThatThrownBy(request).hasMessageContaining(error);
        assertThat(server.transactions.header().revision()).isEqualTo(revision);
    }

    /** Returns a range that extends to the next key or has no end. For one key, it may name only that key. */
    private static RangeRequest.Builder rangeOver(List<String> keys, Random random) {
        int next = KEYS.indexOf(keys.get(0)) + keys.size();
        RangeRequest.Builder range = rangeOf(keys.get(0));
        return keys.size() == 1 && random.nextBoolean()
                ? range
                : range.setRangeEnd(utf8(next < KEYS.size() ? KEYS.get(next) : "\0"));
    }

    private static RequestOp nested(TxnRequest.Builder transaction) {
        return RequestOp.newBuilder().setRequestTxn(transaction).build();
    }

    private EtcdClient clientOf(String header) {
        return etcd.client.withToken(header.substring(header.lastIndexOf(' ') + 1));
    }
}
