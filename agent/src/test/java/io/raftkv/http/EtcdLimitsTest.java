package io.raftkv.http;

import static io.raftkv.it.clients.EtcdMessages.deleteOf;
import static io.raftkv.it.clients.EtcdMessages.op;
import static io.raftkv.it.clients.EtcdMessages.prefixOf;
import static io.raftkv.it.clients.EtcdMessages.putOf;
import static io.raftkv.it.clients.EtcdMessages.rangeOf;
import static io.raftkv.it.clients.EtcdMessages.revisionIs;
import static io.raftkv.it.clients.EtcdMessages.txnOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.ibm.etcd.api.RangeRequest;
import com.ibm.etcd.api.RequestOp;
import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.RangeOperation;
import io.raftkv.command.RangeStep;
import io.raftkv.it.clients.EtcdClient;
import io.raftkv.statemachine.StoredValue;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Each request limit in etcd-api.md is tried at its value and just above. */
@Tag("slow")
final class EtcdLimitsTest {
    private static final int MIB = 1 << 20;
    private static final String TOO_LARGE = "more than 8 MiB or change too many keys";

    @RegisterExtension
    final EtcdTestServer etcd = new EtcdTestServer();

    private final EtcdClient client = etcd.client;

    @BeforeEach
    void start() throws IOException {
        etcd.start();
    }

    @Test
    void shouldLimitRequestsAndKeys() {
        // The gRPC prefix takes 5 bytes, the key's field 3, and the value's tag and length 4.
        assertLimit(3 * MIB / 2, "request is too large", bytes -> client.put("k", "x".repeat(bytes - 12)));
        assertLimit(4096, "limits.max_key_size", bytes -> client.put("k".repeat(bytes), ""));
    }

    @Test
    void shouldLimitComparisonsAndEachBranch() {
        String error = "too many operations";
        RequestOp read = op(rangeOf("k"));

        assertLimit(
                128,
                error,
                count -> client.txn(txnOf().addAllCompare(
                                Collections.nCopies(count, revisionIs("k", 0).build()))));
        assertLimit(128, error, count -> client.txn(txnOf().addAllSuccess(Collections.nCopies(count, read))));
        assertLimit(128, error, count -> client.txn(txnOf().addAllFailure(Collections.nCopies(count, read))));
    }

    @Test
    void shouldLimitTheKeysThatAWritingTransactionVisits() {
        assertLimit(
                10_000,
                TOO_LARGE,
                count ->
                        client.txn(txnOf(op(putOf("k", "")), op(storeKeys(count).setCountOnly(true)))));
    }

    @Test
    void shouldLimitTheBytesThatAreReturnedOrDeletedAtOnce() {
        assertLimit(
                8 * MIB,
                TOO_LARGE,
                bytes -> client.range(storeValues(bytes).setSortTarget(RangeRequest.SortTarget.MOD)));
        assertLimit(8 * MIB, TOO_LARGE, bytes -> client.txn(txnOf(op(storeValues(bytes)))));
        assertLimit(8 * MIB, TOO_LARGE, bytes -> client.txn(txnOf(op(deleteOf(storeValues(bytes))))));
    }

    @Test
    void shouldDeleteInSeveralStepsOnlyAboveTheLimits() {
        assertThat(stepsToDelete(storeKeys(10_000))).isOne();
        assertThat(stepsToDelete(storeKeys(10_001))).isEqualTo(2);
        assertThat(stepsToDelete(storeValues(8 * MIB))).isOne();
        assertThat(stepsToDelete(storeValues(8 * MIB + 1))).isEqualTo(2);
    }

    /**
     * Deletes the range and returns the number of log entries that this took. Also verifies that each step deletes a
     * key that has been written since the previous step.
     */
    private int stepsToDelete(RangeRequest.Builder range) {
        AtomicInteger steps = new AtomicInteger();
        etcd.server.kv.beforeWrites = () -> {
            if (steps.incrementAndGet() > 1) {
                store(List.of(put(range.getKey().toStringUtf8(), 0)));
            }
            return CompletableFuture.completedFuture(null);
        };
        client.delete(deleteOf(range));
        assertThat(client.range(range).getCount()).isZero();
        return steps.get();
    }

    private static void assertLimit(int limit, String error, IntConsumer request) {
        request.accept(limit);
        assertThatThrownBy(() -> request.accept(limit + 1)).hasMessageContainingAll("INVALID_ARGUMENT", error);
    }

    private RangeRequest.Builder storeKeys(int count) {
        store(IntStream.range(0, count).mapToObj(i -> put("k/" + i, 0)).toList());
        return prefixOf("k/");
    }

    /** Stores two keys that count as the given number of bytes together. */
    private RangeRequest.Builder storeValues(int bytes) {
        int overheadBytes =
                new StoredValue(1, Bytes.EMPTY).toEntry(Bytes.utf8("v/1")).sizeBytes();
        store(List.of(put("v/1", 0), put("v/2", bytes - 2 * overheadBytes)));
        return prefixOf("v/");
    }

    private static RangeStep put(String key, int valueBytes) {
        return new RangeOperation.Put(Bytes.utf8(key), Bytes.wrap(new byte[valueBytes]), 0, false, false, false);
    }

    private void store(List<RangeStep> puts) {
        etcd.server.transactions.apply(new Command.RangeTransaction(List.of(), puts, List.of()));
    }
}
