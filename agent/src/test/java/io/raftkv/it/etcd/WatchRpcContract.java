package io.raftkv.it.etcd;

import static io.raftkv.it.clients.EtcdMessages.create;
import static io.raftkv.it.clients.EtcdMessages.deleteOf;
import static io.raftkv.it.clients.EtcdMessages.op;
import static io.raftkv.it.clients.EtcdMessages.prefixOf;
import static io.raftkv.it.clients.EtcdMessages.progressRequest;
import static io.raftkv.it.clients.EtcdMessages.putOf;
import static io.raftkv.it.clients.EtcdMessages.rangeOf;
import static io.raftkv.it.clients.EtcdMessages.txnOf;
import static io.raftkv.it.clients.EtcdMessages.utf8;
import static io.raftkv.it.clients.EtcdMessages.watchOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.UnknownFieldSet;
import com.ibm.etcd.api.Event;
import com.ibm.etcd.api.WatchCancelRequest;
import com.ibm.etcd.api.WatchCreateRequest;
import com.ibm.etcd.api.WatchRequest;
import com.ibm.etcd.api.WatchResponse;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The behavior of {@code Watch}. */
interface WatchRpcContract extends EtcdFixture {
    @Test
    default void shouldSendTransactionInOneResponseWithPreviousValues() {
        String key = newPrefix();
        client().put(key, "old");
        try (var watch = client().watch(watchOf(key).setPrevKv(true))) {
            otherClient().txn(txnOf(op(deleteOf(rangeOf(key))), op(putOf(key + "b", "new"))));

            assertThat(watch.next().getEventsList())
                    .extracting(
                            Event::getType,
                            event -> event.getKv().getValue(),
                            event -> event.getPrevKv().getValue())
                    .containsExactly(
                            tuple(Event.EventType.DELETE, utf8(""), utf8("old")),
                            tuple(Event.EventType.PUT, utf8("new"), utf8("")));
        }
    }

    @Test
    default void shouldFragmentALargeResponseOnlyOnRequest() {
        String prefix = newPrefix();
        IntStream.range(0, 3).forEach(i -> client().put(prefix + i, "x".repeat(1100 << 10)));
        // etcd-java's request lacks this field.
        UnknownFieldSet fragmentOption =
                UnknownFieldSet.newBuilder().mergeVarintField(8, 1).build();
        try (var whole = client().watch(watchOf(prefix).setPrevKv(true));
                var split = client().watch(watchOf(prefix).setPrevKv(true).setUnknownFields(fragmentOption))) {
            client().delete(deleteOf(prefixOf(prefix)));

            List<WatchResponse> fragments = List.of(split.next(), split.next(), split.next());
            assertThat(fragments.stream().map(WatchResponse::getFragment)).containsExactly(true, true, false);
            assertThat(fragments.stream().flatMap(fragment -> fragment.getEventsList().stream()))
                    .isEqualTo(whole.next().getEventsList());
            client().put(prefix, "small");
            assertThat(split.next().getFragment()).isFalse();
        }
    }

    @Test
    default void shouldFilterEvents() {
        String key = newPrefix();
        try (var deletes = client().watch(watchOf(key).addFilters(WatchCreateRequest.FilterType.NOPUT));
                var puts = client().watch(watchOf(key).addFilters(WatchCreateRequest.FilterType.NODELETE))) {
            long first = client().put(key, "1");
            assertThat(revisions(puts.next())).containsExactly(first);
            long deleted = client().delete(deleteOf(rangeOf(key))).getHeader().getRevision();
            long second = client().put(key, "2");

            assertThat(revisions(puts.next())).containsExactly(second);
            assertThat(revisions(deletes.next())).containsExactly(deleted);
        }
    }

    @Test
    default void shouldWaitForFutureRevision() {
        String key = newPrefix();
        long revision = client().put(key, "v");
        long start = revision + 5;
        try (var watch = client().watch(watchOf(key).setStartRevision(start))) {
            while (revision < start) {
                revision = client().put(key, "v");
            }

            assertThat(revisions(watch.next())).containsExactly(revision);
        }
    }

    @Test
    default void shouldWatchFromTheCompactRevisionButNotFromAnEarlierOne() {
        String key = newPrefix();
        client().put(key, "1");
        long floor = client().put(key, "2");
        client().compact(floor);

        try (var stream = client().watch(watchOf(key).setStartRevision(floor - 1))) {
            assertThat(stream.next())
                    .extracting(WatchResponse::getCanceled, WatchResponse::getCompactRevision)
                    .containsExactly(true, floor);
            stream.exchange(create(watchOf(key).setStartRevision(floor)));
            assertThat(revisions(stream.next())).containsExactly(floor);
        }
    }

    @Test
    default void shouldCancelOrRejectOneWatchAndContinueOthers() {
        String key = newPrefix();
        try (var stream = client().watch(watchOf(key))) {
            WatchRequest seventh = create(watchOf(key).setWatchId(7));
            stream.exchange(seventh);
            assertThat(stream.exchange(seventh).getCancelReason())
                    .isEqualTo("mvcc: duplicate watch ID provided on the WatchStream");
            assertThat(stream.exchange(create(watchOf(key).setRangeEnd(utf8(key))))
                            .getCancelReason())
                    .isEqualTo("mvcc: watcher range is empty");
            assertThat(stream.exchange(WatchRequest.newBuilder()
                                    .setCancelRequest(
                                            WatchCancelRequest.newBuilder().setWatchId(0))
                                    .build())
                            .getCanceled())
                    .isTrue();
            stream.halfClose();

            for (String value : List.of("1", "2")) {
                client().put(key, value);
                assertThat(stream.next().getWatchId()).isEqualTo(7);
            }
        }
    }

    @Test
    default void shouldReportProgressOfUnwatchedKeys() {
        try (var watch = client().watch(watchOf(newPrefix()))) {
            long revision = client().put(newPrefix(), "v");

            WatchResponse progress = watch.exchange(progressRequest());

            assertThat(progress.getWatchId()).isEqualTo(-1);
            assertThat(progress.getHeader().getRevision()).isGreaterThanOrEqualTo(revision);
        }
    }

    private static List<Long> revisions(WatchResponse response) {
        return response.getEventsList().stream()
                .map(event -> event.getKv().getModRevision())
                .toList();
    }
}
