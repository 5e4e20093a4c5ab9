package io.raftkv.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.command.Bytes;
import io.raftkv.command.ClockReading;
import io.raftkv.command.Command;
import io.raftkv.command.CommandCodec;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.CommandResult;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.LogPosition;
import io.raftkv.command.Mutation;
import io.raftkv.command.StepType;
import io.raftkv.command.TransactionStep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests group commit, in which the proposer combines commands into one log entry, called a batch or group. An entry
 * stays in flight until the test calls {@code engine.apply} with its zero-based number.
 *
 * <p>The arguments of {@link ProposerOptions} are whether to batch, a batch's maximum commands, its maximum bytes, its
 * maximum wait, and the queue's capacity.
 */
final class ProposerTest {
    private static final Duration NEVER = Duration.ofHours(1);
    private static final long FSYNC_NANOS = 7;

    private final FakeEngine engine = new FakeEngine();
    private final AtomicLong clock = new AtomicLong(1000);
    private Proposer proposer;

    @AfterEach
    void closeProposer() {
        proposer.close();
    }

    @Test
    void shouldNotDelaySingleClient() {
        proposer = proposer(new ProposerOptions(true, 100, 1 << 20, NEVER, 1000));

        for (int i = 0; i < 3; i++) {
            CompletableFuture<CommandResult> result = proposer.submit(put("key" + i));
            engine.awaitGroups(i + 1);
            engine.apply(i);
            assertThat(Await.result(result)).isInstanceOf(CommandResult.Written.class);
        }

        assertThat(engine.groupSizes()).containsExactly(1, 1, 1);
    }

    @Test
    void shouldNotKeepCommandsWhoseRequestsHaveTimedOut() {
        proposer = onDemand(10, System::nanoTime);
        for (int i = 0; i < 5; i++) {
            proposer.submit(put("expired")).completeExceptionally(new TimeoutException());
        }

        assertThat(proposer.submit(put("fresh"))).isNotDone();

        assertThat(proposer.queued()).isEqualTo(1);
    }

    /** A step with a prefix may load any number of keys, so it is the last command of its batch. */
    @Test
    void shouldEndBatchAtCommandThatMayLoadMuchStoredData() {
        proposer = onDemand(4, System::nanoTime);
        for (StepType type : List.of(StepType.SET, StepType.GET_PREFIX, StepType.GET, StepType.DELETE_PREFIX)) {
            proposer.submit(new Command.Transaction(List.of(
                    new TransactionStep(type, Bytes.utf8("a"), Bytes.EMPTY, 0, 0, TransactionStep.NO_SESSION))));
        }
        submit(4);

        for (int i = 0; i < 4; i++) {
            proposer.proposeDue();
        }

        assertThat(engine.groupSizes()).containsExactly(2, 1, 1, 4);
    }

    @Test
    void shouldReportLatencyBreakdownPerCommand() {
        proposer = onDemand(10, System::nanoTime);
        submit(1);
        proposer.proposeDue();
        List<CompletableFuture<CommandResult>> results = new ArrayList<>();
        List<long[]> times = Collections.synchronizedList(new ArrayList<>());
        long begun = System.nanoTime();
        for (int i = 0; i < 20; i++) {
            results.add(proposer.submit(
                    put("key" + i),
                    (queue, batching, fsync, commit, apply) ->
                            times.add(new long[] {queue, batching, fsync, commit, apply})));
        }
        proposer.proposeDue();
        proposer.proposeDue();
        engine.apply(0);
        engine.apply(1);
        engine.apply(2);
        results.forEach(Await::result);
        long all = System.nanoTime() - begun;

        assertThat(times).hasSize(20).allSatisfy(parts -> {
            assertThat(parts[2]).isEqualTo(FSYNC_NANOS);
            assertThat(parts[0]).isNotNegative();
            assertThat(parts[1]).isNotNegative();
            assertThat(parts[3]).isPositive();
            assertThat(parts[4]).isPositive();
            assertThat(parts[0] + parts[1] + parts[3] + parts[4]).isBetween(1L, all);
        });
        assertThat(times.subList(0, 10))
                .as("the first ten fit into the next batch, so they do not queue")
                .allMatch(parts -> parts[0] == 0);
    }

    @Test
    void shouldBatchCommandsOnceThePipelineIsFull() {
        proposer = proposer(new ProposerOptions(true, 100, 1 << 20, NEVER, 1000));
        fillPipeline();
        submit(3);

        engine.apply(0);

        engine.awaitGroups(5);
        assertThat(engine.groupSizes()).containsExactly(1, 1, 1, 1, 3);
    }

    @Test
    void shouldSendSecondBatchOnceAsLargeAsInFlightBatch() {
        proposer = onDemand(100, () -> 0);
        submit(8);
        assertThat(proposer.proposeDue()).isTrue();

        submit(7);
        assertThat(proposer.proposeDue()).isFalse();
        submit(1);
        assertThat(proposer.proposeDue()).isTrue();
        assertThat(engine.groupSizes()).containsExactly(8, 8);
    }

    /** The next batch waits a quarter of the last round trip for the large batch's clients to send again. */
    @Test
    void shouldLingerBrieflyAfterLargeBatch() {
        AtomicLong nanos = new AtomicLong();
        proposer = onDemand(100, nanos::get);
        submit(20);
        proposer.proposeDue();
        nanos.addAndGet(1000);
        engine.apply(0);

        submit(1);
        assertThat(proposer.proposeDue()).isFalse();
        nanos.addAndGet(250);
        assertThat(proposer.proposeDue()).isTrue();
        assertThat(engine.groupSizes()).containsExactly(20, 1);
    }

    @Test
    void shouldSendFullBatchesWhileAnotherIsInFlight() {
        proposer = onDemand(5, () -> 0);
        submit(1);
        proposer.proposeDue();
        submit(12);

        assertThat(proposer.proposeDue()).isTrue();
        assertThat(proposer.proposeDue()).isTrue();
        assertThat(proposer.proposeDue()).isFalse();
        assertThat(engine.groupSizes()).containsExactly(1, 5, 5);
        assertThat(proposer.queued()).isEqualTo(2);
    }

    @Test
    void shouldSendWhenBatchWaitTimeElapses() {
        proposer = proposer(new ProposerOptions(true, 100, 1 << 20, Duration.ofMillis(5), 1000));
        fillPipeline();

        proposer.submit(put("waiting"));

        engine.awaitGroups(Proposer.PIPELINE_DEPTH + 1);
    }

    @Test
    void shouldLimitBatchBytesAndSendOversizedCommandAlone() {
        int size = CommandCodec.sizeBytes(put("key0"));
        proposer = proposer(new ProposerOptions(true, 100, 3L * size, Duration.ZERO, 1000));
        engine.hold();
        proposer.submit(put("key0"));
        engine.awaitHeld();
        IntStream.range(1, 5).forEach(i -> proposer.submit(put("key" + i)));
        proposer.submit(put("k", "v".repeat(10 * size)));
        engine.release();

        engine.awaitGroups(4);

        assertThat(engine.groupSizes()).containsExactly(1, 3, 1, 1);
    }

    @Test
    void shouldBoundEntriesInFlight() {
        proposer = proposer(new ProposerOptions(true, 1, 1 << 20, Duration.ZERO, 1000));
        IntStream.range(0, 50).forEach(i -> proposer.submit(put("key" + i)));
        engine.awaitGroups(Proposer.BATCHES_IN_FLIGHT_MAX);
        engine.apply(0);
        engine.awaitGroups(Proposer.BATCHES_IN_FLIGHT_MAX + 1);

        assertThat(proposer.queued()).isEqualTo(50 - Proposer.BATCHES_IN_FLIGHT_MAX - 1);
    }

    @Test
    void shouldSendOneCommandPerEntryWithoutBatching() {
        proposer = proposer(new ProposerOptions(false, 100, 1 << 20, NEVER, 1000));
        IntStream.range(0, 10).forEach(i -> proposer.submit(put("key" + i)));

        engine.awaitGroups(10);

        assertThat(engine.groupSizes()).containsOnly(1);
    }

    @Test
    void shouldRejectAsOverloadedWhenQueueIsFull() {
        proposer = proposer(new ProposerOptions(true, 100, 1 << 20, NEVER, 3));
        fillPipeline();
        IntStream.range(0, 3).forEach(i -> proposer.submit(put("key" + i)));

        Throwable refusal = Await.failure(proposer.submit(put("too many")));

        assertThat(((ProposalRejectedException) refusal).reason()).isEqualTo(ProposalRejectionReason.OVERLOADED);
    }

    @Test
    void shouldStampEntriesWithWallClockEvenIfItIsSetBack() {
        proposer = proposer(new ProposerOptions(true, 100, 1 << 20, NEVER, 1000));
        for (long now : new long[] {1000, 900, 1500}) {
            clock.set(now);
            CompletableFuture<CommandResult> result = proposer.submit(put("key"));
            int index = engine.awaitNext();
            engine.apply(index);
            Await.result(result);
        }

        assertThat(engine.groups().stream().map(CommandGroup::stampMillis)).containsExactly(1000L, 900L, 1500L);
    }

    @Test
    void shouldPropagateEngineFailureToWholeBatch() {
        proposer = onDemand(100, () -> 0);
        List<CompletableFuture<CommandResult>> batch = List.of(proposer.submit(put("a")), proposer.submit(put("b")));
        proposer.proposeDue();

        engine.fail(0, new OutcomeUnknownException("leader stepped down"));

        assertThat(engine.groupSizes()).containsExactly(2);
        assertThat(batch).map(Await::failure).hasOnlyElementsOfType(OutcomeUnknownException.class);
        CompletableFuture<CommandResult> next = proposer.submit(put("next"));
        proposer.proposeDue();
        engine.apply(1);
        Await.result(next);
    }

    @Test
    void shouldRejectQueuedCommandsOnClose() {
        proposer = proposer(new ProposerOptions(true, 100, 1 << 20, NEVER, 1000));
        CompletableFuture<CommandResult> inFlight = fillPipeline().get(0);
        CompletableFuture<CommandResult> waiting = proposer.submit(put("waiting"));

        proposer.close();

        assertThat(((ProposalRejectedException) Await.failure(waiting)).reason())
                .isEqualTo(ProposalRejectionReason.STOPPED);
        assertThat(((ProposalRejectedException) Await.failure(proposer.submit(put("late")))).reason())
                .isEqualTo(ProposalRejectionReason.STOPPED);
        engine.apply(0);
        Await.result(inFlight);
    }

    private Proposer proposer(ProposerOptions options) {
        return new Proposer(
                engine, options, clock::get, () -> ClockReading.NONE, BatchLimit.NONE, ProposerListener.NONE);
    }

    /** Returns a proposer without a thread, which sends a batch only when the test calls {@code proposeDue}. */
    private Proposer onDemand(int batchSize, LongSupplier nanos) {
        return Proposer.onDemand(
                engine,
                new ProposerOptions(true, batchSize, 1 << 20, NEVER, 1000),
                clock::get,
                () -> ClockReading.NONE,
                nanos,
                BatchLimit.NONE,
                () -> {});
    }

    private List<CompletableFuture<CommandResult>> fillPipeline() {
        List<CompletableFuture<CommandResult>> results = new ArrayList<>();
        for (int entries = 1; entries <= Proposer.PIPELINE_DEPTH; entries++) {
            results.add(proposer.submit(put("in flight")));
            engine.awaitGroups(entries);
        }
        return results;
    }

    private void submit(int commands) {
        IntStream.range(0, commands).forEach(i -> proposer.submit(put("key" + i)));
    }

    private static Command put(String key) {
        return put(key, "value");
    }

    private static Command put(String key, String value) {
        return new Command.Write(
                KeyNamespace.DATA, List.of(), List.of(new Mutation.Put(Bytes.utf8(key), Bytes.utf8(value))));
    }

    /** Records the proposed entries, and completes each only when the test applies or fails it. */
    private static final class FakeEngine extends RaftEngineStub {
        private final List<CommandGroup> groups = new ArrayList<>();
        private final List<CompletableFuture<ProposalResult>> futures = new ArrayList<>();
        private final Semaphore gate = new Semaphore(1);
        private volatile boolean held;

        @Override
        public CompletableFuture<ProposalResult> propose(CommandGroup group) {
            held = gate.availablePermits() == 0;
            gate.acquireUninterruptibly();
            gate.release();
            CompletableFuture<ProposalResult> future = new CompletableFuture<>();
            synchronized (this) {
                groups.add(group);
                futures.add(future);
            }
            return future;
        }

        void hold() {
            gate.acquireUninterruptibly();
        }

        void awaitHeld() {
            Await.until("the proposer is inside the engine", () -> held);
        }

        void release() {
            gate.release();
        }

        synchronized List<CommandGroup> groups() {
            return List.copyOf(groups);
        }

        List<Integer> groupSizes() {
            return groups().stream().map(group -> group.commands().size()).toList();
        }

        void awaitGroups(int count) {
            Await.until(count + " entries are under way", () -> groups().size() >= count);
        }

        int awaitNext() {
            Await.until("another entry is under way", this::hasUnfinished);
            return groups().size() - 1;
        }

        private synchronized boolean hasUnfinished() {
            return !futures.isEmpty() && !futures.get(futures.size() - 1).isDone();
        }

        void apply(int index) {
            List<CommandResult> results = groups().get(index).commands().stream()
                    .map(command -> (CommandResult) new CommandResult.Written(index, List.of()))
                    .toList();
            future(index)
                    .complete(
                            new ProposalResult(new LogPosition(1, index + 1), results, System.nanoTime(), FSYNC_NANOS));
        }

        void fail(int index, RuntimeException cause) {
            future(index).completeExceptionally(cause);
        }

        private synchronized CompletableFuture<ProposalResult> future(int index) {
            return futures.get(index);
        }
    }
}
