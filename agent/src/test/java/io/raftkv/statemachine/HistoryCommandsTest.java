package io.raftkv.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.command.Bytes;
import io.raftkv.command.ClockReading;
import io.raftkv.command.Command;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.CommandResult;
import io.raftkv.command.Condition;
import io.raftkv.command.ExpiryPolicy;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.LogPosition;
import io.raftkv.command.Mutation;
import io.raftkv.command.RangeOperation;
import io.raftkv.command.StepType;
import io.raftkv.command.TransactionStep;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests how commands add to the revision history and prune it, as specified in {@code docs/formats/state.md}. */
final class HistoryCommandsTest {
    private static final long HOUR = 3_600_000;
    private static final long SESSION = 1;
    private static final Bytes A = Bytes.utf8("a");
    private static final Bytes B = Bytes.utf8("b");
    private static final Bytes EXPIRING = Bytes.utf8("expiring");

    private final MemoryKeySpace state = new MemoryKeySpace();
    private final KvStateMachine machine = new KvStateMachine(state);
    private List<HistoryLossCause> lastLosses;

    /** Leaves an empty history at revision 5. */
    @BeforeEach
    void putKeysAndEnableHistory() {
        apply(new Command.OpenSession(1000, Bytes.EMPTY, Bytes.EMPTY));
        apply(write(
                new Mutation.Put(A, Bytes.wrap(new byte[100]), new ExpiryPolicy.Session(SESSION)),
                new Mutation.Put(B, Bytes.wrap(new byte[200]), new ExpiryPolicy.Session(SESSION)),
                new Mutation.Put(EXPIRING, Bytes.wrap(new byte[400]), new ExpiryPolicy.Ttl(1))));
        apply(new Command.EnableHistory(HOUR, 1L << 30, 0));
    }

    static Stream<Command> boundedCommands() {
        return Stream.of(
                write(new Mutation.Put(A, B), new Mutation.Delete(B), new Mutation.Put(Bytes.utf8("new"), B)),
                new Command.Write(KeyNamespace.SYSTEM, List.of(), List.of(new Mutation.Put(A, B))),
                new Command.Transaction(List.of(
                        new TransactionStep(StepType.SET, A, Bytes.EMPTY, 0, 0, TransactionStep.NO_SESSION),
                        new TransactionStep(StepType.GET_PREFIX, B, Bytes.EMPTY, 0, 0, TransactionStep.NO_SESSION))),
                Command.RangeTransaction.of(new RangeOperation.Delete(KeyRange.only(B), false, false)),
                new Command.Expire(List.of(new Condition.RevisionIs(EXPIRING, 4))),
                new Command.EndSession(SESSION, 0));
    }

    @ParameterizedTest
    @MethodSource("boundedCommands")
    void shouldPredictHowMuchACommandAddsToTheHistory(Command command) {
        long predicted = new HistoryGrowth(state).of(command);

        apply(command);

        assertThat(predicted).isEqualTo(history().bytes());
    }

    @Test
    void shouldNotBatchACommandWhoseKeysAreUnknown() {
        assertThat(List.<Command>of(
                        new Command.Transaction(List.of(new TransactionStep(
                                StepType.DELETE_PREFIX, A, Bytes.EMPTY, 0, 0, TransactionStep.NO_SESSION))),
                        Command.RangeTransaction.of(new RangeOperation.Delete(KeyRange.prefix(A), false, false)),
                        new Command.EndSession(SESSION + 1, 0)))
                .allMatch(command -> new HistoryGrowth(state).of(command) > HistoryGrowth.BATCH_BYTES_MAX);
    }

    @ParameterizedTest
    @CsvSource({"1000, true", "1001, false"})
    void shouldBatchTheEndOfASessionOnlyIfItTakesOneCommand(int keys, boolean oneCommand) {
        apply(createKeys(keys - 2, new ExpiryPolicy.Session(SESSION)));
        Command end = new Command.EndSession(SESSION, 0);

        assertThat(new HistoryGrowth(state).of(end) <= HistoryGrowth.BATCH_BYTES_MAX)
                .isEqualTo(oneCommand);
        assertThat(apply(end)).isEqualTo(new CommandResult.SessionEnded(oneCommand));
    }

    /** A client of the other store resumes one revision after its last, and must learn that it has to read again. */
    @ParameterizedTest
    @CsvSource({"5, false", "6, true", "1000, true"})
    void shouldRaiseTheRevisionAboveThatOfAnotherStore(long revisionAbove, boolean jumps) {
        assertThat(apply(new Command.EnableHistory(HOUR, 1L << 30, revisionAbove)))
                .isEqualTo(new CommandResult.Done());

        assertThat(state.header().revision()).isGreaterThan(revisionAbove);
        assertThat(history().floor() > revisionAbove + 1).isEqualTo(jumps);
        assertThat(lastLosses).isEqualTo(jumps ? List.of(HistoryLossCause.REVISION_RAISED) : List.of());
    }

    /** Each change has 50 bytes. */
    @Test
    void shouldPruneToNinetyNinePercentOnlyOnceTheSizeLimitIsExceeded() {
        apply(new Command.EnableHistory(HOUR, 10_000, 0), createKeys(200, null));
        assertThat(history().bytes()).isEqualTo(10_000);

        apply(createKeys(1, null));

        assertThat(history().bytes()).isEqualTo(9900);
    }

    @ParameterizedTest
    @CsvSource({"1000000, 100, false", "1000001, 100, true", "990000, 99, false", "990001, 99, true"})
    void shouldLimitTheHistoryToAMillionChanges(long changes, int percent, boolean exceeds) {
        assertThat(new RevisionsRecord(HOUR, 1L << 30, 0, 0, changes, 0, 0, 0).exceeds(percent))
                .isEqualTo(exceeds);
    }

    @Test
    void shouldRemoveAtMostFiveThousandMoreChangesThanAnEntryAdds() {
        apply(createKeys(10_100, null));
        long floor = state.header().revision();

        assertThat(apply(new Command.PruneHistory(floor))).isEqualTo(new CommandResult.Done());
        assertThat(history().floor()).isEqualTo(floor);
        assertThat(history().changes()).isEqualTo(5100);

        apply(new Command.EnableHistory(HOUR, 100, 0), createKeys(10, null));
        assertThat(history().changes()).isEqualTo(100);
    }

    @Test
    void shouldStopAScanOfChangesWhenTheVisitorReturnsFalse() {
        apply(createKeys(3, null));
        List<Long> visited = new ArrayList<>();

        ChangeRecord.scan(state, 0, Long.MAX_VALUE, change -> visited.add(change.revision()) && visited.size() < 2);

        assertThat(visited).containsExactly(6L, 7L);
    }

    @Test
    void shouldRecognizeOnlyChangesAndReplacedValuesAsHistoryKeys() {
        apply(write(new Mutation.Delete(A)));
        List<Bytes> keys = new ArrayList<>();

        state.scan(KeyNamespace.SYSTEM, KeyRange.ALL, false, (key, value) -> keys.add(key));

        assertThat(keys)
                .filteredOn(ChangeRecord::isHistoryKey)
                .containsExactly(ChangeRecord.recordKey(6), ChangeRecord.replacedKey(2));
    }

    @Test
    void shouldReadAReplacedValueFromTheStoreOnlyOnce() {
        int reads = state.dataReads();

        apply(Command.RangeTransaction.of(new RangeOperation.Put(A, B, 0, false, false, true)));

        assertThat(state.dataReads()).isEqualTo(reads + 1);
    }

    /** Puts empty values under keys of five bytes. */
    private static Command createKeys(int count, ExpiryPolicy expiry) {
        return write(IntStream.range(10_000, 10_000 + count)
                .mapToObj(key -> new Mutation.Put(Bytes.utf8(Integer.toString(key)), Bytes.EMPTY, expiry))
                .toArray(Mutation[]::new));
    }

    private static Command write(Mutation... mutations) {
        return new Command.Write(KeyNamespace.DATA, List.of(), List.of(mutations));
    }

    /** Applies one entry and returns its first result. The service clock advances by one millisecond per entry. */
    private CommandResult apply(Command... commands) {
        long index = state.header().applied().index() + 1;
        ClockReading clock = CommandGroup.needClock(List.of(commands)) ? new ClockReading(1, index) : null;
        ApplyResult result = machine.apply(
                List.of(new CommittedEntry(new LogPosition(1, index), new CommandGroup(0, clock, List.of(commands)))));
        lastLosses = result.historyLosses();
        return result.results().get(0).get(0);
    }

    private RevisionsRecord history() {
        return RevisionsRecord.read(state).orElseThrow();
    }
}
