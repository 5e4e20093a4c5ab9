package io.raftkv.statemachine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.command.Bytes;
import io.raftkv.command.ClockReading;
import io.raftkv.command.Command;
import io.raftkv.command.Command.RangeTransaction;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.CommandResult;
import io.raftkv.command.CommandResult.Branched;
import io.raftkv.command.ComparisonOperator;
import io.raftkv.command.KeyComparison;
import io.raftkv.command.KeyField;
import io.raftkv.command.KeyRange;
import io.raftkv.command.LogPosition;
import io.raftkv.command.RangeCondition;
import io.raftkv.command.RangeOperation;
import io.raftkv.command.RangeResult;
import io.raftkv.command.RangeStep;
import io.raftkv.command.StateHash;
import io.raftkv.command.StepFailure;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the transaction semantics that etcd clients rely on. Each test starts with a=3, b=1 and c=2. */
final class RangeTransactionTest {
    private static final int KEYS_MAX = Command.Transaction.PREFIX_KEYS_MAX;

    private final MemoryKeySpace state = new MemoryKeySpace();
    private final KvStateMachine machine = new KvStateMachine(state);
    private long index;

    @BeforeEach
    void putKeys() {
        run(put("a", "3"), put("b", "1"), put("c", "2"));
    }

    @ParameterizedTest
    @CsvSource({
        "a, EQUAL, 3, true", "a, EQUAL, 1, false", "a, NOT_EQUAL, 3, false", "a, GREATER, 3, false",
        "'', GREATER, 0, true", "'', GREATER, 1, false", "'', LESS, 3, false", "'', LESS, 4, true",
        "absent, EQUAL, '', false", "absent, NOT_EQUAL, 1, false"
    })
    void shouldSucceedOnlyIfTheConditionHoldsForEveryKey(
            String prefix, ComparisonOperator operator, String value, boolean holds) {
        Branched result =
                (Branched) apply(branching(valueIs(prefix, operator, value), put("then", ""), put("else", "")));

        assertThat(result.succeeded()).isEqualTo(holds);
        assertThat(contents()).containsExactly("a=3", "b=1", "c=2", holds ? "then=" : "else=");
    }

    @Test
    void shouldDecideNestedConditionsBeforeAnyWrite() {
        // The first nested transaction stores this record, which raises the format version.
        assertThat(NestingRecord.existsIn(state))
                .as("the format before the first nested transaction")
                .isFalse();
        RangeTransaction nested =
                branching(valueIs("a", ComparisonOperator.EQUAL, "3"), put("saw", "old"), put("saw", "new"));

        Branched result = run(put("a", "4"), nested);

        assertThat(result.nestedOutcomes()).containsExactly(true);
        assertThat(contents()).contains("a=4", "saw=old");
        assertThat(NestingRecord.existsIn(state)).isTrue();
    }

    @Test
    void shouldLetAReadSeeTheEarlierWritesOfItsTransaction() {
        Branched result = run(put("b", "5"), put("d", "6"), delete("a", false), read(KeyField.KEY, false, 9, true));

        assertThat(entries(result, 3)).containsExactly("b=5", "c=2", "d=6");
        assertThat(List.of(result.puts(), result.overwrites(), result.deletes()))
                .containsExactly(2, 1, 1);
        assertThat(result.revision()).isEqualTo(state.header().revision());
    }

    @ParameterizedTest
    @CsvSource({
        "KEY, false, 3, true, a=3 b=1 c=2", "KEY, true, 2, true, c=2 b=1", "KEY, false, 1, false, a=",
        "VALUE, false, 2, true, b=1 c=2", "VALUE, false, 3, false, b= c= a=", "REVISION, true, 1, true, c=2"
    })
    void shouldSortBeforeLimitingAndCountAllKeys(
            KeyField sortBy, boolean descending, int limit, boolean values, String expected) {
        RangeTransaction transaction = RangeTransaction.of(read(sortBy, descending, limit, values));

        Branched localRead = (Branched) RangeTransactionEvaluator.read(state, transaction, read -> state);

        assertThat(entries(localRead, 0)).containsExactly(expected.split(" "));
        assertThat(result(localRead, 0).count()).isEqualTo(3);
        assertThat(result(localRead, 0).more()).isEqualTo(limit < 3);
        assertThat(((Branched) apply(transaction)).results()).isEqualTo(localRead.results());
    }

    @Test
    void shouldReturnPreviousValuesOnlyOnRequest() {
        Branched result = run(
                new RangeOperation.Put(Bytes.utf8("a"), Bytes.EMPTY, 0, true, false, true),
                put("b", "7"),
                new RangeOperation.Delete(prefix("b"), true, false),
                delete("c", false));

        assertThat(IntStream.range(0, 4).mapToObj(step -> entries(result, step)))
                .containsExactly(List.of("a=3"), List.of(), List.of("b=7"), List.of());
        assertThat(contents()).containsExactly("a=3");
        assertThat(result(run(put("new", "")), 0)).isEqualTo(new RangeResult(List.of(), 0, false));
    }

    @Test
    void shouldChangeNothingIfALaterOperationFails() {
        RangeStep keepAbsentValue = new RangeOperation.Put(Bytes.utf8("x"), Bytes.EMPTY, 0, true, false, false);
        RangeStep useUnknownSession = new RangeOperation.Put(Bytes.utf8("x"), Bytes.EMPTY, 99, false, false, false);

        assertAborts(StepFailure.KEY_ABSENT, delete("", false), keepAbsentValue);
        assertAborts(StepFailure.SESSION_GONE, put("a", "4"), useUnknownSession);
    }

    /**
     * The limit applies only to transactions in the Raft log. A partial delete stops at the limit instead of failing.
     */
    @Test
    void shouldLimitTheKeysThatALoggedTransactionScans() {
        run(IntStream.range(0, KEYS_MAX).mapToObj(key -> put("many/" + key, "")).toArray(RangeStep[]::new));
        RangeStep readAll = read(KeyField.KEY, false, 1, false);

        assertAborts(StepFailure.TOO_LARGE, readAll);
        assertAborts(StepFailure.TOO_LARGE, delete("", false));
        assertThat(RangeTransactionEvaluator.read(state, RangeTransaction.of(readAll), read -> state))
                .isInstanceOf(Branched.class);

        assertThat(result(run(delete("", true)), 0)).isEqualTo(new RangeResult(List.of(), KEYS_MAX, true));
        assertThat(result(run(delete("", true)), 0)).isEqualTo(new RangeResult(List.of(), 3, false));
        assertThat(contents()).isEmpty();
    }

    @Test
    void shouldLimitTheBytesThatATransactionHolds() {
        String value = "x".repeat((int) (Command.Transaction.RESULT_BYTES_MAX * 2L / 5));
        run(put("a", value), put("b", value), put("c", value));

        assertAborts(StepFailure.TOO_LARGE, read(KeyField.KEY, false, 3, true));
        assertAborts(StepFailure.TOO_LARGE, delete("", false));
        assertThat(result(run(read(KeyField.KEY, false, 3, false)), 0).entries())
                .hasSize(3);
        assertThat(result(run(read(KeyField.KEY, true, 1, true)), 0).entries()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, true"})
    void shouldLimitTheBytesOfPreviousValuesThatPutsLoad(boolean keepsValue, boolean returnsPrevious) {
        String value = "x".repeat(Command.Transaction.RESULT_BYTES_MAX / 100);
        RangeStep loading =
                new RangeOperation.Put(Bytes.utf8("a"), Bytes.utf8(value), 0, keepsValue, false, returnsPrevious);
        run(put("a", value));

        assertAborts(StepFailure.TOO_LARGE, Collections.nCopies(100, loading).toArray(RangeStep[]::new));
    }

    @Test
    void shouldRejectAWriteThatBypassesTheLog() {
        RangeTransaction write = RangeTransaction.of(put("a", ""));

        assertThatThrownBy(() -> RangeTransactionEvaluator.read(state, write, read -> state))
                .isInstanceOf(IllegalArgumentException.class);
    }

    /** Asserts that the last step fails, and that the transaction has no effect. */
    private void assertAborts(StepFailure failure, RangeStep... steps) {
        StateHash before = state.header().hash();

        CommandResult result = apply(new RangeTransaction(List.of(), List.of(steps), List.of()));

        assertThat(result).isEqualTo(new CommandResult.Aborted(new TreeMap<>(Map.of(steps.length - 1, failure))));
        assertThat(state.header().hash()).isEqualTo(before);
    }

    private Branched run(RangeStep... steps) {
        return (Branched) apply(new RangeTransaction(List.of(), List.of(steps), List.of()));
    }

    private CommandResult apply(Command command) {
        ClockReading clock = CommandGroup.needClock(List.of(command)) ? new ClockReading(1, 0) : null;
        CommittedEntry entry =
                new CommittedEntry(new LogPosition(1, ++index), new CommandGroup(1, clock, List.of(command)));
        return machine.apply(List.of(entry)).results().get(0).get(0);
    }

    private List<String> contents() {
        List<String> contents = new ArrayList<>();
        state.scanData(
                KeyRange.ALL,
                false,
                (key, value) -> contents.add(key.toUtf8() + "=" + value.value().toUtf8()));
        return contents;
    }

    private static RangeResult result(Branched transaction, int step) {
        return transaction.results().orElseThrow().get(step);
    }

    private static List<String> entries(Branched transaction, int step) {
        return result(transaction, step).entries().stream()
                .map(entry -> entry.key().toUtf8() + "=" + entry.value().toUtf8())
                .toList();
    }

    private static RangeTransaction branching(RangeCondition condition, RangeStep success, RangeStep failure) {
        return new RangeTransaction(List.of(condition), List.of(success), List.of(failure));
    }

    private static RangeCondition valueIs(String prefix, ComparisonOperator operator, String value) {
        return new RangeCondition(prefix(prefix), new KeyComparison(KeyField.VALUE, operator, 0, Bytes.utf8(value)));
    }

    private static RangeStep put(String key, String value) {
        return new RangeOperation.Put(Bytes.utf8(key), Bytes.utf8(value), 0, false, false, false);
    }

    private static RangeStep delete(String prefix, boolean partial) {
        return new RangeOperation.Delete(prefix(prefix), false, partial);
    }

    private static RangeStep read(KeyField sortBy, boolean descending, int limit, boolean values) {
        return new RangeOperation.Read(KeyRange.ALL, List.of(), sortBy, descending, limit, values);
    }

    private static KeyRange prefix(String prefix) {
        return KeyRange.prefix(Bytes.utf8(prefix));
    }
}
