package io.raftkv.statemachine;

import static io.raftkv.command.StepType.CHECK_ABSENT;
import static io.raftkv.command.StepType.CHECK_HOLDER;
import static io.raftkv.command.StepType.DELETE;
import static io.raftkv.command.StepType.DELETE_PREFIX;
import static io.raftkv.command.StepType.DELETE_PREFIX_PART;
import static io.raftkv.command.StepType.GET;
import static io.raftkv.command.StepType.GET_PREFIX;
import static io.raftkv.command.StepType.LOCK;
import static io.raftkv.command.StepType.SET;
import static io.raftkv.command.StepType.UNLOCK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.command.Bytes;
import io.raftkv.command.ClockReading;
import io.raftkv.command.Command;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.CommandResult;
import io.raftkv.command.ExpiryPolicy;
import io.raftkv.command.KeyEntry;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.LogPosition;
import io.raftkv.command.Mutation;
import io.raftkv.command.SessionOptions;
import io.raftkv.command.StateHeader;
import io.raftkv.command.StepFailure;
import io.raftkv.command.StepType;
import io.raftkv.command.TransactionStep;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the commands and stored records behind the Consul API (format version 3). A tombstone records a key's last
 * deletion for blocking queries, and the floor is the revision up to which tombstones may be pruned. {@code failures}
 * runs a transaction that must abort, and returns the failures by step index.
 */
final class ConsulCommandsTest {
    private final MemoryKeySpace state = new MemoryKeySpace();
    private final KvStateMachine machine = new KvStateMachine(state);
    private long clockMillis;

    @BeforeEach
    void enable() {
        apply(new Command.EnableConsul(Bytes.utf8("dc1")));
    }

    @Test
    void shouldStoreVersionThreeByteForByte() {
        long ended = openSession(true);
        transact(step(LOCK, "a", ended));
        apply(new Command.EndSession(ended, 0));
        transact(step(LOCK, "b", openSession(true)), step(SET, "c"), step(DELETE, "c"));

        assertStored(
                KeyNamespace.DATA, "a", "8000000000000004 80 0000000000000003 0000000000000007 0000000000000001 76");
        assertStored(
                KeyNamespace.DATA,
                "b",
                "8000000000000007 83 0000000000000006 0000000000000007 0000000000000007 0000000000000001 76");
        assertStored(KeyNamespace.SYSTEM, "consul", "0000000000000000 0000000000000001 0000000000000001 646331");
        assertStored(KeyNamespace.SYSTEM, "delay/a", "0000000000000000 00000000000003e8");
        assertStored(KeyNamespace.SYSTEM, "gone/c", "0000000000000009");
        assertStored(
                KeyNamespace.SYSTEM,
                "session/0000000000000006",
                "0000000000000006 0000000000000000 00000000 00000000 00000000"
                        + " 01 000000003b9aca00 00000002 3073 00000002 6e31");
    }

    @Test
    void shouldReportEveryFailedStepAndChangeNothing() {
        StateHeader before = state.header();

        assertThat(failures(step(SET, "a"), step(CHECK_ABSENT, "a"), step(GET, "b")))
                .isEqualTo(Map.of(1, StepFailure.KEY_EXISTS, 2, StepFailure.KEY_ABSENT));
        assertThat(state.header().hash()).isEqualTo(before.hash());
        assertThat(state.header().revision()).isEqualTo(before.revision());
    }

    /** The key "a" has revision 2, and the key "x" is absent. */
    @ParameterizedTest
    @CsvSource({
        "SET_IF_REVISION,    a, 2,", "SET_IF_REVISION,    a, 0, OTHER_REVISION",
        "SET_IF_REVISION,    x, 0,", "SET_IF_REVISION,    x, 2, OTHER_REVISION",
        "DELETE_IF_REVISION, a, 2,", "DELETE_IF_REVISION, a, 1, OTHER_REVISION",
        "DELETE_IF_REVISION, x, 2,", "CHECK_REVISION,     x, 0, KEY_ABSENT",
        "CHECK_REVISION,     a, 2,", "CHECK_REVISION,     a, 3, OTHER_REVISION"
    })
    void shouldRunAConditionalStepOnlyAtTheExpectedRevision(
            StepType type, String key, long revision, StepFailure failure) {
        transact(step(SET, "a"));
        TransactionStep step = new TransactionStep(type, Bytes.utf8(key), Bytes.EMPTY, 0, revision, 0);

        if (failure != null) {
            assertThat(failures(step)).isEqualTo(Map.of(0, failure));
        } else {
            assertThat(transact(step).entries()).hasSize(type == StepType.DELETE_IF_REVISION ? 0 : 1);
            assertThat(stored(key) == null).isEqualTo(type == StepType.DELETE_IF_REVISION);
        }
    }

    @Test
    void shouldLetTheHolderUpdateALockedKeyAndCountThatAsAnOverwrite() {
        long session = openSession(true);
        assertThat(transact(step(LOCK, "a", session)).overwrites()).isZero();

        assertThat(transact(new TransactionStep(LOCK, Bytes.utf8("a"), Bytes.utf8("new"), 0, 0, session))
                        .overwrites())
                .isOne();

        assertThat(stored("a").value()).isEqualTo(Bytes.utf8("new"));
        assertThat(stored("a").lockCount()).isOne();
    }

    @Test
    void shouldEvaluateReadsButNotWritesWithoutTheLog() {
        transact(step(SET, "a"), step(SET, "b"));
        TransactionStep[] reads = {step(GET, "a"), step(GET_PREFIX, ""), step(CHECK_ABSENT, "c")};

        assertThat(TransactionEvaluator.read(state, List.of(reads))).isEqualTo(transact(reads));
        assertThatThrownBy(() -> TransactionEvaluator.read(state, List.of(step(GET, "a"), step(DELETE, "a"))))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void shouldLimitTheBytesOfTheKeysAndValuesThatReadsReturn() {
        Bytes value = Bytes.wrap(new byte[Command.Transaction.RESULT_BYTES_MAX / 100]);
        transact(new TransactionStep(SET, Bytes.utf8("a"), value, 0, 0, 0));

        assertThat(failures(Collections.nCopies(100, step(GET, "a")).toArray(TransactionStep[]::new)))
                .isEqualTo(Map.of(99, StepFailure.TOO_LARGE));
    }

    @Test
    void shouldPruneOnlyTombstonesUpToTheFloor() {
        transact(step(SET, "p/a"), step(SET, "p/b"), step(DELETE, "p/a"), step(DELETE, "p/b"));
        long last = state.header().revision();
        List<Bytes> keys = List.of(Bytes.utf8("p/a"), Bytes.utf8("p/b"));
        List<Bytes> tombstones = keys.stream().map(Tombstones::recordKey).toList();

        assertThat(apply(new Command.Prune(last - 1, tombstones))).isEqualTo(new CommandResult.Done());

        assertThat(keys).map(key -> Tombstones.lastDeletion(state, key)).containsExactly(0L, last);
        assertThat(Tombstones.lastDeletionBelow(state, Bytes.utf8("p/"))).isEqualTo(last);
        assertThat(ConsulRecord.read(state)).contains(new ConsulRecord(Bytes.utf8("dc1"), last - 1, 1));
        assertThat(state.header().revision()).isGreaterThan(last);
    }

    @Test
    void shouldChangeOnlyTheDatacenterWhenEnabledAgain() {
        transact(step(SET, "a"), step(DELETE, "a"));

        assertThat(apply(new Command.EnableConsul(Bytes.utf8("dc2")))).isEqualTo(new CommandResult.Done());

        assertThat(ConsulRecord.read(state)).contains(new ConsulRecord(Bytes.utf8("dc2"), 1, 1));
    }

    @Test
    void shouldMergeEarlierStepsIntoPrefixRead() {
        transact(step(SET, "p/b"), step(SET, "p/d"), step(SET, "p/e"));

        List<KeyEntry> results = transact(
                        step(SET, "p/a"),
                        step(SET, "p/c"),
                        step(SET, "p/f"),
                        step(SET, "q"),
                        step(DELETE, "p/d"),
                        step(GET_PREFIX, "p/"))
                .entries();

        assertThat(results.subList(4, results.size()))
                .extracting(entry -> entry.key().toUtf8())
                .containsExactly("p/a", "p/b", "p/c", "p/e", "p/f");
    }

    @Test
    void shouldTakeNoRevisionForPutThatChangesNothing() {
        long session = openSession(true);
        transact(step(LOCK, "a", session));
        long revision = state.header().revision();

        transact(step(LOCK, "a", session), step(SET, "a"));

        assertThat(state.header().revision()).isEqualTo(revision);
    }

    @Test
    void shouldDelayLockAfterSessionEndsButNotAfterRelease() {
        long first = openSession(false);
        long second = openSession(false);
        transact(step(LOCK, "held", first), step(LOCK, "released", first), step(UNLOCK, "released", first));
        assertThat(failures(step(LOCK, "held", second), step(CHECK_HOLDER, "held", first)))
                .isEqualTo(Map.of(0, StepFailure.HELD_BY_OTHER));
        apply(new Command.EndSession(first, 0));
        assertThat(stored("held")).isNull();

        clockMillis = 999;
        Bytes delay = LockDelays.recordKey(Bytes.utf8("held"));
        apply(new Command.Prune(0, List.of(delay)));
        assertThat(failures(step(LOCK, "released", second), step(LOCK, "held", second), step(CHECK_ABSENT, "held")))
                .isEqualTo(Map.of(1, StepFailure.LOCK_DELAYED));

        clockMillis = 1000;
        transact(step(LOCK, "held", second));
        assertThat(stored("held").holder()).isEqualTo(second);
        apply(new Command.Prune(0, List.of(delay)));
        assertThat(state.get(KeyNamespace.SYSTEM, delay)).isNull();
    }

    @Test
    void shouldReleaseLargeValuesInSeveralCommandsAndFenceTheHolderAtOnce() {
        long session = openSession(true);
        Bytes large = Bytes.wrap(new byte[Command.EndSession.RELEASED_BYTES_MAX - "a".length()]);
        transact(new TransactionStep(LOCK, Bytes.utf8("a"), large, 0, 0, session), step(LOCK, "b", session));

        assertThat(apply(new Command.EndSession(session, 0))).isEqualTo(new CommandResult.SessionEnded(false));
        assertThat(failures(step(CHECK_HOLDER, "b", session))).containsValue(StepFailure.NOT_HOLDER);
        assertThat(apply(new Command.EndSession(session, 0))).isEqualTo(new CommandResult.SessionEnded(true));
        assertThat(stored("a").value()).isEqualTo(large);
        assertThat(stored("b").holder()).isZero();
    }

    @Test
    void shouldReplaceHolderAndFlagsWithNativePutAndClearItsTtlWithSet() {
        transact(step(LOCK, "a", openSession(true)));
        Mutation put = new Mutation.Put(Bytes.utf8("a"), Bytes.EMPTY, new ExpiryPolicy.Ttl(5));

        apply(new Command.Write(KeyNamespace.DATA, List.of(), List.of(put)));
        assertThat(stored("a"))
                .isEqualTo(new StoredValue(state.header().revision(), Bytes.EMPTY, KeyExpiry.atDeadline(5)));

        transact(step(SET, "a"));
        assertThat(stored("a").expiry()).isNull();
    }

    @ParameterizedTest
    @CsvSource({"8, 10000", "4096, 2048"})
    void shouldLimitPrefixDeletionByKeyCountAndKeyBytes(int keyBytes, int limit) {
        transact(IntStream.rangeClosed(0, limit)
                .mapToObj(i -> step(SET, "k".repeat(keyBytes - 5) + (10_000 + i)))
                .toArray(TransactionStep[]::new));

        assertThat(failures(step(DELETE_PREFIX, "k"))).containsValue(StepFailure.TOO_LARGE);
        assertThat(failures(step(GET_PREFIX, "k"))).containsValue(StepFailure.TOO_LARGE);
        assertThat(transact(step(DELETE_PREFIX_PART, "k")))
                .isEqualTo(new CommandResult.Committed(List.of(), 0, 0, limit, true));
        assertThat(transact(step(DELETE_PREFIX_PART, "k")))
                .isEqualTo(new CommandResult.Committed(List.of(), 0, 0, 1, false));
    }

    @Test
    void shouldRaiseFloorInNewEpoch() {
        apply(new Command.OpenEpoch(2));

        assertThat(ConsulRecord.read(state).orElseThrow().floor())
                .isEqualTo(state.header().revision());
    }

    private void assertStored(KeyNamespace namespace, String key, String hex) {
        byte[] golden = HexFormat.of().parseHex(hex.replace(" ", ""));
        StoredValue value = state.get(namespace, Bytes.utf8(key));
        assertThat(value.encode()).as(key).isEqualTo(golden);
        assertThat(StoredValue.decode(golden)).isEqualTo(value);
        assertThat(StoredValue.decodeRevision(ByteBuffer.wrap(golden))).isEqualTo(value.revision());
    }

    private StoredValue stored(String key) {
        return state.get(KeyNamespace.DATA, Bytes.utf8(key));
    }

    /** Opens a session with a lock delay of one second. Its end either releases or deletes its keys. */
    private long openSession(boolean releasesKeys) {
        SessionOptions options = new SessionOptions(releasesKeys, 1_000_000_000, Bytes.utf8("0s"), Bytes.utf8("n1"));
        return ((CommandResult.SessionOpened) apply(new Command.OpenSession(0, Bytes.EMPTY, Bytes.EMPTY, options)))
                .id();
    }

    private static TransactionStep step(StepType type, String key) {
        return step(type, key, TransactionStep.NO_SESSION);
    }

    private static TransactionStep step(StepType type, String key, long session) {
        return new TransactionStep(type, Bytes.utf8(key), Bytes.utf8("v"), 7, 0, session);
    }

    private CommandResult.Committed transact(TransactionStep... steps) {
        return (CommandResult.Committed) apply(new Command.Transaction(List.of(steps)));
    }

    private Map<Integer, StepFailure> failures(TransactionStep... steps) {
        return ((CommandResult.Aborted) apply(new Command.Transaction(List.of(steps)))).failures();
    }

    private CommandResult apply(Command command) {
        List<Command> commands = List.of(command);
        ClockReading clock = CommandGroup.needClock(commands) ? new ClockReading(1, clockMillis) : null;
        LogPosition next = new LogPosition(1, state.header().applied().index() + 1);
        return machine.apply(next, new CommandGroup(0, clock, commands))
                .results()
                .get(0);
    }
}
