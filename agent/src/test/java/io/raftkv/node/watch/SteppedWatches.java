package io.raftkv.node.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ApiException;
import io.raftkv.command.Bytes;
import io.raftkv.command.ClockReading;
import io.raftkv.command.Command;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.LogPosition;
import io.raftkv.command.Mutation;
import io.raftkv.command.StateHeader;
import io.raftkv.limit.Client;
import io.raftkv.limit.LimitLog;
import io.raftkv.statemachine.ApplyResult;
import io.raftkv.statemachine.CommittedEntry;
import io.raftkv.statemachine.KeyChange;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.KvStateMachine;
import io.raftkv.statemachine.MemoryKeySpace;
import io.raftkv.statemachine.RevisionsRecord;
import io.raftkv.statemachine.ScanVisitor;
import io.raftkv.statemachine.StoredValue;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Runs watches on a real state machine without the hub's thread. The test advances the clock, and this class fakes the
 * engine and the clients.
 */
final class SteppedWatches implements WatchBackend {
    /** The memory limit for responses that are still being written to clients. */
    static final long UNSENT_BYTES_MAX = 1 << 20;

    /** Every change in the data namespace, as reported by the state machine's listener. */
    final List<KeyChange> log = new ArrayList<>();

    final MemoryKeySpace state = new MemoryKeySpace();
    final List<CompletableFuture<Long>> rounds = new ArrayList<>();
    final WatchHub watchHub;
    Optional<ApiException> refusal = Optional.empty();
    /** Whether ReadIndex rounds complete immediately. Otherwise, they wait in {@link #rounds}. */
    boolean confirming = true;
    /** Reads of the revision history that have not run yet. */
    final Queue<Runnable> lookUps = new ArrayDeque<>();

    int readIndexRequests;
    int rangeReads;
    /** The number of records that scans of the revision history have visited. */
    int scannedRecords;
    /** The client of the watches that are opened next. If empty, each watch is its own client. */
    Optional<String> owner = Optional.empty();

    long nanos;

    private final KvStateMachine machine = new KvStateMachine(state, change -> {
        if (change.space() == KeyNamespace.DATA) {
            log.add(change);
        }
    });
    private int connections;
    private final LimitLog limitLog = new LimitLog(() -> nanos);
    private final List<WatchResponse> encoded = new ArrayList<>();
    private final WatchEncoder streamEncoder = new NumberingEncoder(true, false);
    private final WatchEncoder completeEncoder = new NumberingEncoder(false, true);
    private final WatchEncoder longPollEncoder = new NumberingEncoder(false, false);

    SteppedWatches() {
        watchHub = new WatchHub(this, 0, WatchLimits.of(WatchBuffer.MIN_BYTES, 32 * UNSENT_BYTES_MAX), () -> nanos);
    }

    /** Encodes each response as its sequence number, padded to the response's estimated size. */
    private final class NumberingEncoder implements WatchEncoder {
        private final boolean splittable;
        private final boolean stored;

        NumberingEncoder(boolean splittable, boolean stored) {
            this.splittable = splittable;
            this.stored = stored;
        }

        @Override
        public boolean needsStoredValues() {
            return stored;
        }

        @Override
        public byte[] encode(WatchResponse watchResponse, boolean values) {
            encoded.add(watchResponse);
            int bytes = watchResponse.changes().stream()
                    .mapToInt(change -> change.estimatedBytes(values))
                    .sum();
            return ByteBuffer.allocate(Integer.BYTES + bytes)
                    .putInt(encoded.size() - 1)
                    .array();
        }

        @Override
        public boolean isSplittable() {
            return splittable;
        }
    }

    /** A client that completes each write immediately, unless it is {@link #stalled}. */
    final class Receiver implements WatchSink {
        final List<WatchResponse> responses = new ArrayList<>();
        WatchSubscription subscription;
        WatchTermination watchTermination;
        boolean allowed = true;
        boolean stalled;
        boolean disconnected;
        private boolean writing;

        @Override
        public Client client() {
            return owner.map(Client::ofToken).orElseGet(() -> Client.ofConnection("test", ++connections));
        }

        @Override
        public boolean isAuthorized() {
            return allowed;
        }

        @Override
        public void send(EncodedWatchResponse delivery, WatchSubscription source) {
            assertThat(writing).as("a write while another write is in progress").isFalse();
            assertThat(watchTermination).as("a write after the watch has ended").isNull();
            responses.add(encoded.get(ByteBuffer.wrap(delivery.bytes()).getInt()));
            writing = true;
            if (!stalled) {
                resume();
            }
        }

        void resume() {
            stalled = false;
            if (writing) {
                writing = false;
                subscription.sent();
            }
        }

        @Override
        public void end(WatchTermination termination, WatchSubscription source) {
            assertThat(writing)
                    .as("the watch ends while a write is in progress")
                    .isFalse();
            watchTermination = termination;
            source.close();
        }

        @Override
        public void disconnect() {
            disconnected = true;
        }

        List<String> keys() {
            return responses.stream()
                    .flatMap(watchResponse -> watchResponse.changes().stream())
                    .map(change -> change.key().toUtf8())
                    .toList();
        }
    }

    Receiver stream(String prefix) {
        Receiver client = open(KeyRange.prefix(Bytes.utf8(prefix)), Optional.empty(), false, Optional.empty());
        settle();
        return client;
    }

    Receiver open(KeyRange range, Optional<Long> after, boolean initial, Optional<Duration> timeout) {
        Receiver client = new Receiver();
        WatchSpec watchSpec = new WatchSpec(range, true, timeout.isPresent() ? longPollEncoder : streamEncoder);
        client.subscription = watchHub.register(new WatchRequest(watchSpec, after, initial, timeout), client);
        return client;
    }

    /** Opens a watch that needs complete values and unsplit commands, as the etcd API does. */
    Receiver openComplete(KeyRange range, long after) {
        Receiver client = new Receiver();
        client.subscription = watchHub.register(
                new WatchRequest(
                        new WatchSpec(range, true, completeEncoder), Optional.of(after), false, Optional.empty()),
                client);
        return client;
    }

    int encodings() {
        return encoded.size();
    }

    long revision() {
        return state.header().revision();
    }

    void put(String key, int valueBytes) {
        apply(new Command.Write(
                KeyNamespace.DATA,
                List.of(),
                List.of(new Mutation.Put(Bytes.utf8(key), Bytes.wrap(new byte[valueBytes])))));
        settle();
    }

    void apply(Command... commands) {
        ApplyResult run = run(commands);
        watchHub.onApplied(run.appliedChanges(), run.header());
    }

    /** Applies the commands as if the resulting state had been installed from a snapshot. */
    void install(Command... commands) {
        watchHub.onStateReplaced(run(commands).header());
    }

    private ApplyResult run(Command... commands) {
        LogPosition next = new LogPosition(1, state.header().applied().index() + 1);
        return machine.apply(List.of(new CommittedEntry(
                next,
                new CommandGroup(
                        0,
                        CommandGroup.needClock(List.of(commands)) ? new ClockReading(1, 0) : null,
                        List.of(commands)))));
    }

    /** Runs enough steps to finish all work that does not depend on time, such as a reset in many parts. */
    void settle() {
        for (int i = 0; i < 50; i++) {
            step();
        }
    }

    /** Runs one pass of the hub, which includes at most one scan of the buffer, and one read of the history. */
    void step() {
        watchHub.runOnce();
        Optional.ofNullable(lookUps.poll()).ifPresent(Runnable::run);
    }

    void pass(Duration time) {
        for (long until = nanos + time.toNanos(); nanos < until; ) {
            nanos = Math.min(until, nanos + WatcherRegistry.CHECK_INTERVAL_NANOS);
            settle();
        }
    }

    @Override
    public Optional<ApiException> rejection() {
        return refusal;
    }

    @Override
    public CompletableFuture<Long> awaitReadIndex() {
        readIndexRequests++;
        if (confirming) {
            return CompletableFuture.completedFuture(state.header().applied().index());
        }
        rounds.add(new CompletableFuture<>());
        return rounds.get(rounds.size() - 1);
    }

    @Override
    public CompletableFuture<RangeContents> readRange(
            Client client, KeyRange range, boolean values, int keysMax, long bytesMax) {
        rangeReads++;
        List<KeyChangeEvent> keys = new ArrayList<>();
        state.scan(
                KeyNamespace.DATA,
                range,
                false,
                (key, value) -> keys.add(KeyChangeEvent.initial(key, value.revision(), value.value())));
        return CompletableFuture.completedFuture(new RangeContents(revision(), keys, keys.size() <= keysMax));
    }

    @Override
    public Optional<Long> historyFloor() {
        return RevisionsRecord.read(state).map(RevisionsRecord::floor);
    }

    @Override
    public <T> CompletableFuture<T> lookUp(Function<KeySpaceReader, T> query) {
        return CompletableFuture.supplyAsync(() -> query.apply(new CountingReader()), lookUps::add);
    }

    @Override
    public LimitLog limitLog() {
        return limitLog;
    }

    private final class CountingReader implements KeySpaceReader {
        @Override
        public StoredValue get(KeyNamespace namespace, Bytes key) {
            return state.get(namespace, key);
        }

        @Override
        public StateHeader header() {
            return state.header();
        }

        @Override
        public Bytes local(String name) {
            return state.local(name);
        }

        @Override
        public void scan(KeyNamespace namespace, KeyRange range, boolean reverse, ScanVisitor visitor) {
            state.scan(namespace, range, reverse, (key, value) -> {
                scannedRecords++;
                return visitor.visit(key, value);
            });
        }
    }
}
