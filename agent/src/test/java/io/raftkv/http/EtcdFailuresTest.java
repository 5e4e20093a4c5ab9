package io.raftkv.http;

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
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.ibm.etcd.api.RequestOp;
import com.ibm.etcd.api.TxnRequest;
import io.raftkv.http.codec.EtcdError;
import io.raftkv.it.clients.EtcdClient;
import io.raftkv.node.cluster.NotLeaderException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the etcd API on a node that lags, is overloaded or lacks a resource. */
final class EtcdFailuresTest {
    private static final String TIMED_OUT = "request timed out";

    @RegisterExtension
    final EtcdTestServer etcd = new EtcdTestServer();

    @RegisterExtension
    final EtcdTestServer leader = new EtcdTestServer();

    private final TestServer server = etcd.server;
    private final EtcdClient client = etcd.client;

    @Test
    void shouldServeOnlySerializableReadsWithoutAQuorum() throws IOException {
        etcd.start();
        client.put("a", "v");
        server.kv.before = EtcdFailuresTest::timeOut;

        for (var read : List.of(rangeOf("a"), prefixOf("a"))) {
            var local = read.clone().setSerializable(true);
            assertThat(client.range(local).getCount()).isOne();
            assertThatThrownBy(() -> client.range(read)).hasMessageContaining(TIMED_OUT);
            assertThatThrownBy(() -> client.txn(txnOf(op(local), op(read)))).hasMessageContaining(TIMED_OUT);
        }
        assertThatThrownBy(() -> client.txn(txnOf().addCompare(revisionIs("a", 0))))
                .hasMessageContaining(TIMED_OUT);
        Await.that(() -> server.transactions.openViews() == 0);
    }

    @Test
    void shouldReadCurrentSingleKeysWhileScansFail() throws IOException {
        etcd.start();
        long revision = client.put("a", "v");
        server.transactions.beforeScan = EtcdFailuresTest::timeOut;

        assertThat(client.txn(txnOf(op(rangeOf("a"))).addCompare(revisionIs("a", revision)))
                        .getSucceeded())
                .isTrue();
        for (TxnRequest.Builder scan : List.of(
                txnOf(op(prefixOf("a"))),
                txnOf(op(rangeOf("a").setRevision(revision))),
                txnOf().addCompare(revisionIs("a", 0).setRangeEnd(utf8("b"))))) {
            assertThatThrownBy(() -> client.txn(scan)).hasMessageContaining(TIMED_OUT);
        }
        assertThatThrownBy(() -> client.range(prefixOf("a"))).hasMessageContaining(TIMED_OUT);
        Await.that(() -> server.transactions.openViews() == 0);
    }

    @Test
    void shouldNeverReportAStateBeforeAWriteThatItHasForwarded() throws IOException {
        leader.start();
        etcd.start();
        server.kv.beforeWrites =
                () -> CompletableFuture.failedFuture(new NotLeaderException(Optional.of(leader.server.url())));
        long written = client.put("a", "v");
        assertThat(watchRevision()).isEqualTo(written);

        // This node applies the write only if a read makes it catch up.
        server.kv.before = () -> CompletableFuture.runAsync(() -> server.transactions.set("a", "v"));
        assertThat(client.range(rangeOf("a").setSerializable(true)).getCount()).isOne();
        server.kv.before = EtcdFailuresTest::timeOut;
        assertThat(client.range(rangeOf("a").setSerializable(true)).getCount())
                .as("a local read after catching up")
                .isOne();

        server.kv.before = () -> CompletableFuture.completedFuture(null);
        long later = leader.client.put("b", "v");
        client.compact(written);
        assertThat(watchRevision()).isGreaterThanOrEqualTo(later);
    }

    @Test
    void shouldDeleteAndCompactButNotPutOnAFullDisk() throws IOException {
        etcd.start();
        client.put("a", "v");
        server.transactions.diskFull = true;

        assertThatThrownBy(() -> client.put("b", "v")).hasMessageContaining("database space exceeded");
        long deleted = client.delete(deleteOf(rangeOf("a"))).getHeader().getRevision();
        assertThatThrownBy(() -> client.compact(deleted + 1)).hasMessageContaining("future revision");
        client.compact(deleted);
        assertThatThrownBy(() -> client.compact(deleted)).hasMessageContaining("has been compacted");
    }

    @Test
    void shouldReportAnUnknownOutcomeOnlyIfATransactionWithoutResultsHasChangedKeys() throws IOException {
        etcd.start();
        client.put("a", "v");
        server.transactions.discardsResults = true;

        assertThatThrownBy(() -> client.txn(txnOf(op(deleteOf(rangeOf("a"))), op(putOf("b", "v")))))
                .hasMessageContaining(TIMED_OUT);
        assertThatThrownBy(() -> client.txn(txnOf(op(deleteOf(rangeOf("a"))))))
                .hasMessageContaining("too many requests");
    }

    @Test
    void shouldReportProgressWhileNoKeyChanges() throws IOException {
        etcd.start();
        try (var watch = client.watch(watchOf("a"))) {
            assertThat(watch.exchange(progressRequest()).getHeader().getRevision())
                    .isEqualTo(server.transactions.header().revision());
        }
    }

    @Test
    void shouldExplainThatWatchesAreDisabled() throws IOException {
        server.watchLimits = Optional.empty();
        etcd.start();
        try (var stream = client.watchStream()) {
            assertThat(stream.exchange(create(watchOf("a"))).getCancelReason()).contains("watch.history is 0");
        }
    }

    private long watchRevision() {
        try (var stream = client.watchStream()) {
            return stream.exchange(create(watchOf("a"))).getHeader().getRevision();
        }
    }

    private static TxnRequest.Builder nested(RequestOp operation) {
        return txnOf(RequestOp.newBuilder().setRequestTxn(txnOf(operation)).build());
    }

    private static CompletableFuture<?> timeOut() {
        return CompletableFuture.failedFuture(EtcdError.TIMEOUT.exception());
    }
}
