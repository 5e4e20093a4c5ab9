package io.raftkv.statemachine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.command.Bytes;
import io.raftkv.command.ClockReading;
import io.raftkv.command.Command;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.CommandResult;
import io.raftkv.command.Condition.RevisionIs;
import io.raftkv.command.ExpiryPolicy;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.LogPosition;
import io.raftkv.command.Mutation;
import io.raftkv.command.StateHash;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how the state machine applies TTL and session commands. A leader creates these commands before their log
 * position is known, so they can be outdated when they are applied.
 */
final class TtlCommandsTest {
    private static final long TERM = 5;
    private static final Bytes KEY = Bytes.utf8("a");

    private final MemoryKeySpace state = new MemoryKeySpace();
    private final KvStateMachine machine = new KvStateMachine(state);
    private AppliedChanges lastChanges;

    @Test
    void shouldStartTtlFromHighestClockReadingOfEntryTerm() {
        apply(new ClockReading(TERM, 7000), Command.Expire.TICK);

        apply(new ClockReading(TERM, 6000), put(KEY, new ExpiryPolicy.Ttl(1000)));
        assertThat(state.get(KeyNamespace.DATA, KEY).expiry()).isEqualTo(KeyExpiry.atDeadline(8000));
        apply(new ClockReading(TERM - 1, 9000), put(KEY, new ExpiryPolicy.Ttl(1000)));
        assertThat(state.get(KeyNamespace.DATA, KEY).expiry()).isEqualTo(KeyExpiry.atDeadline(8000));
    }

    @Test
    void shouldExpireOnlyMatchingRevisionAndOnlyWhenDue() {
        applyAt(0, put(KEY, new ExpiryPolicy.Ttl(1000)));
        Command first = new Command.Expire(List.of(new RevisionIs(KEY, 1)));

        assertThat(applyAt(999, first)).isEqualTo(new CommandResult.Expired(0));
        applyAt(999, put(KEY, new ExpiryPolicy.Ttl(1)));
        assertThat(applyAt(1000, first)).isEqualTo(new CommandResult.Expired(0));
        assertThat(applyAt(1000, new Command.Expire(List.of(new RevisionIs(KEY, 2)))))
                .isEqualTo(new CommandResult.Expired(1));

        assertThat(lastChanges.steps())
                .containsExactly(new AppliedKeyChange(3, 2, true, KEY, null, ExpiryCause.EXPIRED));
    }

    /**
     * The second argument of {@code EndSession} is the term in which the leader detected the expiry, or 0 if the client
     * closed the session. Another leader may have acknowledged a renewal since that term.
     */
    @Test
    void shouldIgnoreSessionExpiryDecidedInAnotherTerm() {
        long id = openSession();

        assertThat(applyAt(0, new Command.EndSession(id, TERM - 1))).isEqualTo(new CommandResult.SessionGone(id));
        assertThat(applyAt(0, new Command.EndSession(id, TERM))).isEqualTo(new CommandResult.SessionEnded(true));
    }

    @Test
    void shouldEndASessionWithAThousandKeysAtomically() {
        long id = openSession();
        IntStream.range(0, 1000).forEach(i -> applyAt(0, put(Bytes.utf8("k" + i), new ExpiryPolicy.Session(id))));

        assertThat(applyAt(0, new Command.EndSession(id, 0))).isEqualTo(new CommandResult.SessionEnded(true));
        assertThat(state.header().keyCount()).isZero();
    }

    @Test
    void shouldDeleteAThousandSessionKeysPerCommandAndRejectNewKeys() {
        long id = openSession();
        IntStream.rangeClosed(0, 1000).forEach(i -> applyAt(0, put(Bytes.utf8("k" + i), new ExpiryPolicy.Session(id))));

        assertThat(applyAt(0, new Command.EndSession(id, 0))).isEqualTo(new CommandResult.SessionEnded(false));

        assertThat(lastChanges.steps())
                .hasSize(1000)
                .filteredOn(AppliedKeyChange::first)
                .hasSize(1);
        assertThat(applyAt(0, put(KEY, new ExpiryPolicy.Session(id)))).isEqualTo(new CommandResult.SessionGone(id));
        assertThat(applyAt(0, new Command.EndSession(id, 0))).isEqualTo(new CommandResult.SessionEnded(true));
        assertThat(state.header().keyCount()).isZero();
    }

    @Test
    void shouldKeepKeyReattachedToAnotherSession() {
        long first = openSession();
        long second = openSession();
        applyAt(0, put(KEY, new ExpiryPolicy.Session(first)));
        applyAt(0, put(KEY, new ExpiryPolicy.Session(second)));

        applyAt(0, new Command.EndSession(first, 0));

        assertThat(state.get(KeyNamespace.DATA, KEY).expiry()).isEqualTo(KeyExpiry.withSession(second));
    }

    @Test
    void shouldEncodeExpiriesAndSessionsToExactBytes() {
        StoredValue value = new StoredValue(12, Bytes.utf8("v"), KeyExpiry.withSession(58));
        SessionRecord session = new SessionRecord(10_000, Bytes.utf8("w"), Bytes.utf8("op"), Bytes.EMPTY, null);

        assertThat(hex(value.encode())).isEqualTo("800000000000000c" + "02" + "000000000000003a" + "76");
        assertThat(StoredValue.decode(value.encode())).isEqualTo(value);
        assertThat(hex(KeyExpiry.atDeadline(258).indexKey(KEY).unsafeArray()))
                .isEqualTo("6475652f" + "0000000000000102" + "61");
        assertThat(hex(KeyExpiry.withSession(58).indexKey(KEY).unsafeArray()))
                .isEqualTo("6f662f" + "000000000000003a" + "61");
        assertThat(SessionRecord.key(58).toUtf8()).isEqualTo("session/000000000000003a");
        assertThat(SessionRecord.idOf(SessionRecord.key(58))).isEqualTo(58);
        assertThat(KeyExpiry.fromIndexKey(ExpiryKind.SESSION, value.expiry().indexKey(KEY)))
                .isEqualTo(value.expiry());
        assertThat(hex(session.encode().unsafeArray()))
                .isEqualTo("0000000000002710" + "0000000177" + "000000026f70" + "00000000");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0000000c", // The revision is incomplete.
                "800000000000000c" + "02" + "0000", // The session ID is incomplete.
                "800000000000000c" + "04" + "000000000000003a", // The type is unknown.
                "800000000000000c" + "42" + "000000000000003a" // A version requires attributes.
            })
    void shouldRejectACorruptStoredValue(String hex) {
        assertThatThrownBy(() -> StoredValue.decode(HexFormat.of().parseHex(hex)))
                .isInstanceOfSatisfying(
                        KeySpaceException.class,
                        failure -> assertThat(failure.isOutOfSpace()).isFalse());
    }

    /**
     * A tick only records the clock in the log. The clock record raises the format version. The tick takes a revision
     * because revisions trigger snapshots, without which a log of ticks would grow indefinitely.
     */
    @Test
    void shouldRecordTheClockAndTakeARevisionForATick() {
        assertThat(ClockRecord.existsIn(state)).isFalse();

        applyAt(7000, Command.Expire.TICK);

        assertThat(ClockRecord.existsIn(state)).isTrue();
        assertThat(state.header().revision()).isOne();
    }

    @Test
    void shouldLeaveOnlyTheClockRecordAfterASessionWithoutLockDelayEnds() {
        applyAt(0, Command.Expire.TICK);
        StateHash before = state.header().hash();
        long id = openSession();
        applyAt(0, put(KEY, new ExpiryPolicy.Session(id)));

        applyAt(0, new Command.EndSession(id, 0));

        assertThat(state.header().hash()).isEqualTo(before);
    }

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }

    private long openSession() {
        return ((CommandResult.SessionOpened) applyAt(0, new Command.OpenSession(1000, Bytes.EMPTY, Bytes.EMPTY))).id();
    }

    private static Command put(Bytes key, ExpiryPolicy expiryPolicy) {
        return new Command.Write(
                KeyNamespace.DATA, List.of(), List.of(new Mutation.Put(key, Bytes.EMPTY, expiryPolicy)));
    }

    private CommandResult applyAt(long clockMillis, Command command) {
        return apply(new ClockReading(TERM, clockMillis), command);
    }

    private CommandResult apply(ClockReading clock, Command command) {
        LogPosition next = new LogPosition(TERM, state.header().applied().index() + 1);
        ApplyResult run =
                machine.apply(List.of(new CommittedEntry(next, new CommandGroup(0, clock, List.of(command)))));
        lastChanges = run.appliedChanges();
        return run.results().get(0).get(0);
    }
}
