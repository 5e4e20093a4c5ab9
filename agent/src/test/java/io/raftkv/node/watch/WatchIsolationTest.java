package io.raftkv.node.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.Mutation;
import io.raftkv.node.watch.SteppedWatches.Receiver;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks that watches do not pay for unrelated watches, by counting scanned records and passes of the hub. */
final class WatchIsolationTest {
    private static final int WATCHES = 800;

    private final SteppedWatches node = new SteppedWatches();

    @BeforeEach
    void enableHistory() {
        node.apply(new Command.EnableHistory(3_600_000, 1L << 30, 0));
    }

    @Test
    void shouldReadEachNewChangeOnceForAllWatches() {
        List<Receiver> clients = openAll(i -> node.openComplete(KeyRange.only(key(i)), node.revision()));
        node.settle();

        node.apply(putAll(1));
        node.apply(putAll(1));
        node.settle();

        assertThat(clients).allMatch(client -> client.keys().size() == 2);
        assertThat(node.scannedRecords).isEqualTo(2 * WATCHES);
    }

    @Test
    void shouldNotScanBeyondTheLastWatchedChange() {
        Receiver client = node.openComplete(KeyRange.only(key(0)), node.revision());
        node.settle();

        node.apply(putAll(1));
        node.settle();

        assertThat(client.keys()).hasSize(1);
        assertThat(node.scannedRecords).isLessThanOrEqualTo(2);
    }

    @Test
    void shouldShareOneScanAmongWatchesThatFellBehindTheBuffer() {
        List<Receiver> clients = openAll(i -> resume(KeyRange.prefix(key(i))));
        node.settle();

        node.apply(putAll(1000));
        node.settle();

        assertThat(clients).allMatch(client -> client.keys().size() == 1);
        assertThat(node.scannedRecords).isEqualTo(WATCHES);
    }

    @Test
    void shouldShareOneScanAmongWatchesThatResumeFromTheBuffer() {
        node.apply(putAll(1));
        List<Receiver> clients = openAll(i -> resume(KeyRange.only(key(i))));

        steps(2);

        assertThat(clients).allMatch(client -> client.keys().size() == 1);
    }

    @Test
    void shouldServeAnotherClientWhileOneReplaysTheHistoryManyTimes() {
        node.apply(putAll(10_000));
        node.owner = Optional.of("offender");
        openAll(i -> node.openComplete(overlapping(i), 1));
        node.owner = Optional.of("other");
        Receiver other = node.openComplete(KeyRange.only(key(WATCHES - 1)), 1);

        steps(5);

        assertThat(other.keys()).hasSize(1);
    }

    @Test
    void shouldNeitherBlockNorDisconnectAnotherClientWhileOneStopsReading() {
        Receiver other = node.stream("other");
        node.owner = Optional.of("offender");
        List<Receiver> stalled = openAll(i -> resume(KeyRange.only(Bytes.utf8("large"))));
        node.settle();
        stalled.forEach(client -> client.stalled = true);
        other.stalled = true;

        node.put("large", 60_000);
        node.put("other", 60_000);

        assertThat(other.keys()).containsExactly("other");
        assertThat(stalled).filteredOn(client -> !client.keys().isEmpty()).hasSize((int)
                (SteppedWatches.UNSENT_BYTES_MAX / 60_000 + 1));
        node.pass(Duration.ofMillis(900));
        assertThat(stalled).noneMatch(client -> client.disconnected);
        node.pass(Duration.ofMillis(100));
        assertThat(stalled).anyMatch(client -> client.disconnected);
        node.pass(Duration.ofSeconds(5));
        assertThat(other.disconnected).isFalse();
        assertThat(node.limitLog().recent())
                .extracting(limit -> limit.limit() + " " + limit.topClient().token())
                .containsExactly("watch_memory offender");
    }

    @Test
    void shouldLoadAnInitialStateWhileAnotherClientDoesNotReadItsOwn() {
        node.apply(putAll(2000));
        node.owner = Optional.of("offender");
        openAll(i -> node.open(overlapping(i), Optional.empty(), true, Optional.empty()))
                .forEach(client -> client.stalled = true);
        node.settle();
        node.owner = Optional.of("other");

        Receiver other = node.open(KeyRange.ALL, Optional.empty(), true, Optional.empty());
        node.settle();

        assertThat(other.keys()).hasSize(WATCHES);
        // The offender's 800 watches must not all be loaded while their responses remain unread.
        assertThat(node.rangeReads).isEqualTo(3);
    }

    private void steps(int count) {
        IntStream.range(0, count).forEach(i -> node.step());
    }

    private Receiver resume(KeyRange range) {
        return node.open(range, Optional.of(1L), false, Optional.empty());
    }

    private static List<Receiver> openAll(IntFunction<Receiver> open) {
        return IntStream.range(0, WATCHES).mapToObj(open).toList();
    }

    /** Returns distinct ranges that each contain every key. */
    private static KeyRange overlapping(int number) {
        return new KeyRange(Bytes.utf8("a" + number), null);
    }

    private static Command[] putAll(int valueBytes) {
        Bytes value = Bytes.wrap(new byte[valueBytes]);
        return IntStream.range(0, WATCHES)
                .mapToObj(
                        i -> new Command.Write(KeyNamespace.DATA, List.of(), List.of(new Mutation.Put(key(i), value))))
                .toArray(Command[]::new);
    }

    private static Bytes key(int number) {
        return Bytes.utf8("k" + number + "/");
    }
}
