package io.raftkv.it.etcd;

import static io.raftkv.it.clients.EtcdMessages.deleteOf;
import static io.raftkv.it.clients.EtcdMessages.op;
import static io.raftkv.it.clients.EtcdMessages.prefixOf;
import static io.raftkv.it.clients.EtcdMessages.putOf;
import static io.raftkv.it.clients.EtcdMessages.rangeOf;
import static io.raftkv.it.clients.EtcdMessages.revisionIs;
import static io.raftkv.it.clients.EtcdMessages.txnOf;
import static io.raftkv.it.clients.EtcdMessages.utf8;
import static io.raftkv.it.clients.EtcdMessages.watchOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.ibm.etcd.api.Compare;
import com.ibm.etcd.api.Compare.CompareResult;
import com.ibm.etcd.api.Compare.CompareTarget;
import com.ibm.etcd.api.KeyValue;
import com.ibm.etcd.api.RequestOp;
import com.ibm.etcd.api.TxnRequest;
import com.ibm.etcd.api.TxnResponse;
import io.grpc.Status.Code;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** The behavior of {@code Put}, {@code DeleteRange} and {@code Txn}. */
interface WriteContract extends EtcdFixture {
    @Test
    default void shouldTrackVersionsAndReturnPreviousValues() {
        String key = newPrefix();
        long created = client().put(key, "1");
        assertThat(client().put(putOf(key, "2").setPrevKv(true)).getPrevKv().getValue())
                .isEqualTo(utf8("1"));
        long touched =
                client().put(putOf(key, "").setIgnoreValue(true)).getHeader().getRevision();

        assertThat(client().delete(deleteOf(rangeOf(key)).setPrevKv(true)).getPrevKvsList())
                .containsExactly(KeyValue.newBuilder()
                        .setKey(utf8(key))
                        .setValue(utf8("2"))
                        .setCreateRevision(created)
                        .setModRevision(touched)
                        .setVersion(3)
                        .build());
        assertThat(client().delete(deleteOf(rangeOf(key))).getDeleted()).isZero();
        client().put(key, "again");
        assertThat(client().range(rangeOf(key)).getKvs(0).getVersion()).isOne();
    }

    @Test
    default void shouldRunOneBranchAndReadItsWrites() {
        String key = newPrefix();
        TxnRequest.Builder ifAbsent = txnOf(op(putOf(key, "v")), op(prefixOf(key)))
                .addCompare(revisionIs(key, 0))
                .addFailure(op(rangeOf(key)));

        TxnResponse first = client().txn(ifAbsent);
        TxnResponse second = client().txn(ifAbsent);

        assertThat(List.of(first.getSucceeded(), second.getSucceeded())).containsExactly(true, false);
        KeyValue written = first.getResponses(1).getResponseRange().getKvs(0);
        assertThat(written.getModRevision()).isEqualTo(first.getHeader().getRevision());
        assertThat(second.getResponses(0).getResponseRange().getKvsList()).containsExactly(written);
        assertThat(client().txn(txnOf()).getSucceeded()).isTrue();
    }

    @Test
    default void shouldCompareEveryField() {
        String key = newPrefix();
        long revision = client().put(key, "b");
        client().put(key + "later", "b");
        Function<CompareTarget, Compare.Builder> field =
                target -> Compare.newBuilder().setKey(utf8(key)).setTarget(target);
        Predicate<Compare.Builder> holds =
                compare -> client().txn(txnOf().addCompare(compare)).getSucceeded();

        assertThat(holds)
                .accepts(
                        field.apply(CompareTarget.VERSION).setVersion(1),
                        field.apply(CompareTarget.LEASE).setLease(0),
                        field.apply(CompareTarget.CREATE)
                                .setResult(CompareResult.LESS)
                                .setCreateRevision(revision + 1),
                        field.apply(CompareTarget.VALUE)
                                .setResult(CompareResult.GREATER)
                                .setValue(utf8("a")))
                .rejects(
                        revisionIs(key, revision).setResult(CompareResult.NOT_EQUAL),
                        revisionIs(key, revision).setRangeEnd(utf8(key + "z")),
                        field.apply(CompareTarget.VALUE)
                                .setKey(utf8(key + "absent"))
                                .setValue(utf8("")));
    }

    @Test
    default void shouldRejectInvalidRequestsWithExactTexts() {
        String key = newPrefix();
        Map<String, ThrowingCallable> requests = Map.of(
                "key is not provided", () -> client().put("", "v"),
                "key not found", () -> client().put(putOf(key, "").setIgnoreValue(true)),
                "value is provided", () -> client().put(putOf(key, "v").setIgnoreValue(true)),
                "lease is provided",
                        () -> client().put(putOf(key, "v").setLease(1).setIgnoreLease(true)),
                "request is too large", () -> client().put(key, "x".repeat(1600 << 10)),
                "duplicate key given in txn request",
                        () -> client().txn(txnOf(op(putOf(key, "v")), op(deleteOf(prefixOf(key))))),
                "too many operations in txn request",
                        () -> client().txn(txnOf().addAllSuccess(Collections.nCopies(129, op(rangeOf(key))))));

        requests.forEach((text, request) -> assertError(Code.INVALID_ARGUMENT, text, request));
        assertThat(values(rangeOf(key))).isEmpty();
    }

    @Test
    default void shouldWriteWatchAndReturnLargestValues() {
        String key = newPrefix();
        String value = "x".repeat(1535 << 10);
        client().put(key, value);
        try (var watch = client().watch(watchOf(key).setPrevKv(true))) {
            client().put(key, value);
            assertThat(watch.next().getEvents(0).getSerializedSize()).isGreaterThan(2 * value.length());
        }

        TxnResponse conflict = client().txn(txnOf(op(putOf(key, value)))
                .addCompare(revisionIs(key, 0))
                .addAllFailure(Collections.nCopies(4, op(rangeOf(key)))));

        assertThat(conflict.getResponsesList().stream()
                        .map(read ->
                                read.getResponseRange().getKvs(0).getValue().size()))
                .hasSize(4)
                .containsOnly(value.length());
    }

    @Test
    default void shouldDeleteMoreKeysThanOneTransactionHolds() {
        String prefix = newPrefix();
        for (int first = 0; first < 10_240; first += 128) {
            client().txn(txnOf(IntStream.range(first, first + 128)
                    .mapToObj(i -> op(putOf(prefix + i, "")))
                    .toArray(RequestOp[]::new)));
        }

        assertThat(client().delete(deleteOf(prefixOf(prefix))).getDeleted()).isEqualTo(10_240);
        assertThat(client().range(prefixOf(prefix)).getCount()).isZero();
    }
}
