package io.raftkv.it.etcd;

import static io.raftkv.it.clients.EtcdMessages.deleteOf;
import static io.raftkv.it.clients.EtcdMessages.op;
import static io.raftkv.it.clients.EtcdMessages.prefixOf;
import static io.raftkv.it.clients.EtcdMessages.putOf;
import static io.raftkv.it.clients.EtcdMessages.rangeOf;
import static io.raftkv.it.clients.EtcdMessages.txnOf;
import static io.raftkv.it.clients.EtcdMessages.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.ibm.etcd.api.RangeRequest;
import com.ibm.etcd.api.RangeRequest.SortOrder;
import com.ibm.etcd.api.RangeRequest.SortTarget;
import com.ibm.etcd.api.RangeResponse;
import io.grpc.Status.Code;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The behavior of {@code Range} and {@code Compact}. */
interface RangeContract extends EtcdFixture {
    @Test
    default void shouldCountWholeRangeRegardlessOfLimit() {
        String prefix = newPrefix();
        List.of("a", "b", "c").forEach(name -> client().put(prefix + name, name));

        assertThat(Stream.of(
                                prefixOf(prefix).setLimit(2),
                                prefixOf(prefix).setLimit(3),
                                prefixOf(prefix).setCountOnly(true),
                                rangeOf(prefix + "a").setCountOnly(true),
                                rangeOf(prefix),
                                rangeOf(prefix + "c").setRangeEnd(utf8(prefix)))
                        .map(client()::range))
                .extracting(RangeResponse::getKvsCount, RangeResponse::getCount, RangeResponse::getMore)
                .containsExactly(
                        tuple(2, 3L, true),
                        tuple(3, 3L, false),
                        tuple(0, 3L, false),
                        tuple(0, 1L, false),
                        tuple(0, 0L, false),
                        tuple(0, 0L, false));
        assertThat(values(prefixOf(prefix).setKeysOnly(true))).containsExactly("", "", "");
        assertThat(values(rangeOf(prefix + "b").setRangeEnd(utf8("\0")).setLimit(2)))
                .containsExactly("b", "c");
    }

    @Test
    default void shouldSortAndFilter() {
        String prefix = newPrefix();
        long first = client().put(prefix + "b", "0");
        long second = client().put(prefix + "c", "1");
        client().put(prefix + "a", "3");
        client().put(prefix + "b", "2");

        Map.of(
                        SortTarget.KEY,
                        "1",
                        SortTarget.CREATE,
                        "3",
                        SortTarget.MOD,
                        "2",
                        SortTarget.VERSION,
                        "2",
                        SortTarget.VALUE,
                        "3")
                .forEach((target, highest) -> assertThat(values(prefixOf(prefix)
                                .setSortTarget(target)
                                .setSortOrder(SortOrder.DESCEND)
                                .setLimit(1)))
                        .as("by %s", target)
                        .containsExactly(highest));
        assertThat(values(prefixOf(prefix).setSortTarget(SortTarget.CREATE))).containsExactly("2", "1", "3");
        assertThat(values(prefixOf(prefix).setMaxCreateRevision(first))).containsExactly("2");
        assertThat(values(prefixOf(prefix).setMinCreateRevision(second))).containsExactly("3", "1");
        assertThat(values(prefixOf(prefix).setMinModRevision(second + 1))).containsExactly("3", "2");
        assertThat(client().range(prefixOf(prefix).setMaxModRevision(second).setLimit(1)))
                .extracting(RangeResponse::getKvsCount, RangeResponse::getCount, RangeResponse::getMore)
                .containsExactly(1, 3L, false);
    }

    @Test
    default void shouldPageThroughOneRevisionAcrossNodesDuringWrites() {
        String prefix = newPrefix();
        IntStream.range(0, 9).forEach(i -> client().put(prefix + i, "old"));
        RangeResponse whole = client().range(prefixOf(prefix));

        RangeRequest.Builder next =
                prefixOf(prefix).setLimit(2).setRevision(whole.getHeader().getRevision());
        for (int i = 0; i < 9; i += 2) {
            client().txn(txnOf(
                    op(putOf(prefix + i, "new")),
                    op(putOf(prefix + i + "x", "new")),
                    op(deleteOf(rangeOf(prefix + (i + 1))))));
            RangeResponse page = (i % 4 == 0 ? client() : otherClient()).range(next);
            assertThat(page.getKvsList()).isEqualTo(whole.getKvsList().subList(i, Math.min(9, i + 2)));
            assertThat(page.getCount()).isEqualTo(9 - i);
            next.setKey(utf8(prefix + (i + 1) + "\0"));
        }
    }

    @Test
    default void shouldReadOldRevisionsDownToCompaction() {
        String key = newPrefix();
        long first = client().put(key, "1");
        long second = client().put(key, "2");
        client().delete(deleteOf(rangeOf(key)));
        assertThat(values(rangeOf(key).setRevision(first))).containsExactly("1");

        client().compact(second);

        String compacted = "mvcc: required revision has been compacted";
        String future = "mvcc: required revision is a future revision";
        for (RangeRequest.Builder range : List.of(rangeOf(key), prefixOf(key))) {
            assertThat(values(range.setRevision(second))).containsExactly("2");
            assertError(Code.OUT_OF_RANGE, compacted, () -> client().range(range.setRevision(second - 1)));
            assertError(Code.OUT_OF_RANGE, future, () -> client().range(range.setRevision(Long.MAX_VALUE)));
        }
        assertError(Code.OUT_OF_RANGE, compacted, () -> client().compact(second));
        assertError(Code.OUT_OF_RANGE, future, () -> client().compact(Long.MAX_VALUE));
    }

    @Test
    default void shouldReadOwnWritesSerializably() {
        String key = newPrefix();
        for (int i = 0; i < 20; i++) {
            client().put(key, "v" + i);
            assertThat(values(rangeOf(key).setSerializable(true))).containsExactly("v" + i);
        }
    }

    @Test
    default void shouldReturnListOf25Megabytes() {
        String prefix = newPrefix();
        String value = "x".repeat(1_000_000);
        IntStream.range(0, 25).forEach(i -> client().put(prefix + i, value));

        assertThat(values(prefixOf(prefix)).stream().map(value::equals))
                .hasSize(25)
                .containsOnly(true);
    }
}
