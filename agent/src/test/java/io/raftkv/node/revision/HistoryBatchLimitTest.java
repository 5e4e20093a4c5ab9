package io.raftkv.node.revision;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.command.Bytes;
import io.raftkv.command.ClockReading;
import io.raftkv.command.Command;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.ExpiryPolicy;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.LogPosition;
import io.raftkv.command.Mutation;
import io.raftkv.command.RangeOperation;
import io.raftkv.command.StepType;
import io.raftkv.command.TransactionStep;
import io.raftkv.raft.ProposalResult;
import io.raftkv.raft.Proposer;
import io.raftkv.raft.ProposerOptions;
import io.raftkv.raft.RaftEngineStub;
import io.raftkv.statemachine.ApplyResult;
import io.raftkv.statemachine.CommittedEntry;
import io.raftkv.statemachine.HistoryLossCause;
import io.raftkv.statemachine.KvStateMachine;
import io.raftkv.statemachine.MemoryKeySpace;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the real proposer and state machine, and checks that a group commit never erases the revision history. The
 * history copies every replaced value, and is erased if one log entry replaces more than 16 MiB. The proposer therefore
 * ends a group commit at 12 MiB. That is 13 of the 21 large values, so replacing all of them takes two entries.
 */
@Tag("slow")
final class HistoryBatchLimitTest {
    private static final Bytes LARGE = Bytes.wrap(new byte[900_000]);
    private static final int KEYS = 21;

    private final MemoryKeySpace state = new MemoryKeySpace();
    private final KvStateMachine machine = new KvStateMachine(state);
    private final Queue<Runnable> unapplied = new ArrayDeque<>();
    private final List<Command> applied = new ArrayList<>();
    private final List<HistoryLossCause> losses = new ArrayList<>();
    private boolean caughtUp = true;
    private long index;

    private final Proposer proposer = Proposer.onDemand(
            new RaftEngineStub() {
                @Override
                public CompletableFuture<ProposalResult> propose(CommandGroup group) {
                    return CompletableFuture.supplyAsync(() -> apply(group), unapplied::add);
                }
            },
            new ProposerOptions(true, 100, 64 << 20, Duration.ZERO, 1000),
            () -> 0,
            () -> new ClockReading(1, 0),
            () -> 0,
            new HistoryBatchLimit(state, () -> true, () -> caughtUp),
            () -> {});

    @BeforeEach
    void enableHistory() {
        commit(List.of(new Command.EnableHistory(3_600_000, 1L << 30, 0)));
    }

    static Stream<Function<Bytes, Command>> replacements() {
        return Stream.of(
                HistoryBatchLimitTest::delete,
                key -> write(new Mutation.Put(key, Bytes.EMPTY)),
                key -> new Command.Transaction(List.of(
                        new TransactionStep(StepType.DELETE, key, Bytes.EMPTY, 0, 0, TransactionStep.NO_SESSION))),
                key -> Command.RangeTransaction.of(new RangeOperation.Delete(KeyRange.only(key), false, true)));
    }

    @ParameterizedTest
    @MethodSource("replacements")
    void shouldSplitConcurrentWritesThatReplaceLargeValuesAndKeepTheirOrder(Function<Bytes, Command> replacement) {
        commit(forAllKeys(HistoryBatchLimitTest::put));
        List<Command> commands = forAllKeys(replacement);
        applied.clear();

        assertThat(commit(commands)).isEqualTo(2);

        assertThat(applied).isEqualTo(commands);
        assertThat(losses).isEmpty();
    }

    @Test
    void shouldCountValuesThatHaveNotBeenApplied() {
        propose(List.of(write(keys().map(key -> new Mutation.Put(key, LARGE)).toArray(Mutation[]::new))));

        commit(forAllKeys(HistoryBatchLimitTest::delete));

        assertThat(state.header().keyCount()).isZero();
        assertThat(losses).isEmpty();
    }

    @Test
    void shouldSplitSessionsThatEndTogether() {
        commit(forAllKeys(key -> openSessionAndPutKeys(Stream.of(key))));

        assertThat(state.header().keyCount()).isZero();
        assertThat(losses).isEmpty();
    }

    /** Until a new leader has applied earlier terms, it cannot know how much a command replaces. */
    @Test
    void shouldGroupDeletesOfAbsentKeysOnlyOnceTheLeaderHasCaughtUp() {
        caughtUp = false;
        assertThat(commit(forAllKeys(HistoryBatchLimitTest::delete))).isEqualTo(KEYS);
        caughtUp = true;
        assertThat(commit(forAllKeys(HistoryBatchLimitTest::delete))).isOne();
    }

    @Test
    void shouldNameTheCauseIfOneCommandErasesTheHistory() {
        commit(List.of(openSessionAndPutKeys(keys())));
        commit(forAllKeys(HistoryBatchLimitTest::put));
        commit(List.of(write(keys().map(Mutation.Delete::new).toArray(Mutation[]::new))));

        assertThat(losses).containsExactly(HistoryLossCause.LARGE_SESSION, HistoryLossCause.LARGE_WRITE);
    }

    /** Commits a session with a large value for each key, and returns the uncommitted command that ends it. */
    private Command openSessionAndPutKeys(Stream<Bytes> keys) {
        commit(List.of(new Command.OpenSession(1000, Bytes.EMPTY, Bytes.EMPTY)));
        long id = state.header().revision();
        commit(keys.map(key -> write(new Mutation.Put(key, LARGE, new ExpiryPolicy.Session(id))))
                .toList());
        return new Command.EndSession(id, 0);
    }

    /** Submits the commands together, and returns the number of entries that were then applied. */
    private long commit(List<Command> commands) {
        long before = index;
        propose(commands);
        while (!unapplied.isEmpty()) {
            unapplied.remove().run();
            proposer.proposeDue();
        }
        return index - before;
    }

    private void propose(List<Command> commands) {
        commands.forEach(proposer::submit);
        proposer.proposeDue();
    }

    private ProposalResult apply(CommandGroup group) {
        LogPosition position = new LogPosition(1, ++index);
        ApplyResult result = machine.apply(List.of(new CommittedEntry(position, group)));
        applied.addAll(group.commands());
        losses.addAll(result.historyLosses());
        return new ProposalResult(position, result.results().get(0), 0, 0);
    }

    private static List<Command> forAllKeys(Function<Bytes, Command> command) {
        return keys().map(command).toList();
    }

    private static Stream<Bytes> keys() {
        return IntStream.range(0, KEYS).mapToObj(i -> Bytes.utf8("k" + i));
    }

    private static Command put(Bytes key) {
        return write(new Mutation.Put(key, LARGE));
    }

    private static Command delete(Bytes key) {
        return write(new Mutation.Delete(key));
    }

    private static Command write(Mutation... mutations) {
        return new Command.Write(KeyNamespace.DATA, List.of(), List.of(mutations));
    }
}
