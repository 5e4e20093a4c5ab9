package io.raftkv.node.revision;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.command.Bytes;
import io.raftkv.command.ClockReading;
import io.raftkv.command.Command;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.CommandResult;
import io.raftkv.command.KeyField;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.LogPosition;
import io.raftkv.command.Mutation;
import io.raftkv.command.RangeOperation;
import io.raftkv.statemachine.ApplyResult;
import io.raftkv.statemachine.ChangeRecord;
import io.raftkv.statemachine.CommittedEntry;
import io.raftkv.statemachine.HistoryLossCause;
import io.raftkv.statemachine.KvStateMachine;
import io.raftkv.statemachine.MemoryKeySpace;
import io.raftkv.statemachine.RevisionsRecord;
import io.raftkv.statemachine.StateTotals;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Checks that the revision history stays bounded in age, on disk and in memory. It keeps changes for one hour, and each
 * {@code put} writes 1 MiB to the numbered key. The floor is the oldest readable revision.
 */
final class RevisionLimitsTest {
    private static final long HOUR = 3_600_000;
    private static final Bytes MEBIBYTE = Bytes.wrap(new byte[1 << 20]);

    private final MemoryKeySpace state = new MemoryKeySpace();
    private final KvStateMachine machine = new KvStateMachine(state);
    private final RevisionPruner pruner = new RevisionPruner(state);
    private long index;
    private long nowMillis = 10 * HOUR;

    @BeforeEach
    void enable() {
        apply(new Command.EnableHistory(HOUR, 1L << 30, 0));
    }

    @Test
    void shouldPruneOnlyExpiredChangesAndThenBecomeIdle() {
        put(0);
        long expired = put(0);
        nowMillis += HOUR;
        put(0);
        nowMillis += 1;

        prune(false);

        assertThat(history().floor()).isEqualTo(expired + 1);
        assertThat(history().changes()).isOne();
        nowMillis += HOUR;
        prune(false);
        assertThat(history().bytes()).isZero();
        assertThat(pruner.hasWork()).isFalse();
    }

    @Test
    void shouldNotLetAFutureTimestampStopPruning() {
        List<HistoryLoss> losses = new ArrayList<>();
        pruner.onLoss(losses::add);
        nowMillis += 100 * HOUR;
        put(0);
        nowMillis -= 100 * HOUR;
        put(0);
        nowMillis += 2 * HOUR;

        prune(false);

        assertThat(history().changes()).isZero();
        assertThat(losses).containsExactly(new HistoryLoss(HistoryLossCause.CLOCK));
    }

    @Test
    void shouldPurgeForACompactionAndWhenTheDiskIsLow() {
        List<HistoryLoss> losses = new ArrayList<>();
        HistoryLoss compaction = new HistoryLoss(HistoryLossCause.COMPACTION, Optional.of("node2"));
        pruner.onLoss(losses::add);
        pruner.purgeUpTo(put(0), compaction);
        put(0);
        put(0);

        prune(false);
        assertThat(history().changes()).isEqualTo(2);

        prune(true);
        assertThat(history().changes()).isZero();
        assertThat(losses).containsExactly(compaction, new HistoryLoss(HistoryLossCause.LOW_DISK));
    }

    @Test
    void shouldReportALastingDiskShortageTwiceAnHour() {
        List<HistoryLoss> losses = new ArrayList<>();
        HistoryLossReporter reporter = new HistoryLossReporter(losses::add, () -> nowMillis * 1_000_000);

        for (long end = nowMillis + HOUR; nowMillis < end; nowMillis += 5000) {
            reporter.report(new HistoryLoss(HistoryLossCause.LOW_DISK));
        }
        reporter.report(new HistoryLoss(HistoryLossCause.LARGE_WRITE));

        assertThat(losses)
                .map(HistoryLoss::cause)
                .containsExactly(HistoryLossCause.LOW_DISK, HistoryLossCause.LOW_DISK, HistoryLossCause.LARGE_WRITE);
    }

    @Test
    void shouldEraseTheHistoryIfOneEntryReplacesMoreThan16MiB() {
        IntStream.range(0, 40).forEach(this::put);
        long before = state.header().revision();

        apply(IntStream.range(0, 40).mapToObj(RevisionLimitsTest::delete).toArray(Command[]::new));

        assertThat(history().bytes()).isLessThan(18 << 20);
        assertThat(history().floor())
                .isEqualTo(before + 41)
                .isEqualTo(state.header().revision());
        prune(false);
        assertThat(history().bytes()).isZero();
        assertThat(StateTotals.of(state).matches(state.header())).isTrue();
    }

    @Test
    void shouldRetainManyLargeDeletionsWithoutHoldingThemInOneBatch() {
        IntStream.range(0, 40).forEach(this::put);
        long before = state.header().revision();

        ApplyResult result = machine.apply(
                IntStream.range(0, 40).mapToObj(key -> entry(delete(key))).toList());

        assertThat(result.changes().entries().stream()
                        .filter(change -> ChangeRecord.REPLACED_VALUES.contains(
                                change.getKey().key()))
                        .count())
                .isLessThan(10);
        assertThat(RevisionReader.at(state, before, KeyRange.ALL)
                        .get(KeyNamespace.DATA, key(0))
                        .value())
                .isEqualTo(MEBIBYTE);
        assertThat(StateTotals.of(state).matches(state.header())).isTrue();
    }

    /** The results of one batch may hold 16 MiB, which is enough for 15 of the values with their keys. */
    @Test
    void shouldDiscardResultsThatDoNotFitInMemoryButApplyTheirWrites() {
        put(0);
        Command readAndWrite = new Command.RangeTransaction(
                List.of(),
                List.of(
                        new RangeOperation.Read(KeyRange.only(key(0)), List.of(), KeyField.KEY, false, 1, true),
                        new RangeOperation.Put(key(1), Bytes.EMPTY, 0, false, false, false)),
                List.of());

        List<CommandResult> results =
                apply(Collections.nCopies(40, readAndWrite).toArray(Command[]::new));

        assertThat(results)
                .filteredOn(
                        result -> ((CommandResult.Branched) result).results().isPresent())
                .hasSize(15);
        assertThat(state.get(KeyNamespace.DATA, key(1)).version()).isEqualTo(40);
    }

    @Test
    void shouldKeepTheStoredFormat() {
        put(0);
        put(0);
        apply(delete(0));

        assertThat(state.header().hash().toHex()).isEqualTo("b9cd3964fb749f86ea1155005d33da46");
    }

    private void prune(boolean diskIsLow) {
        for (int i = 0; i < 3; i++) {
            pruner.next(nowMillis, diskIsLow).ifPresent(this::apply);
        }
        assertThat(pruner.next(nowMillis, diskIsLow)).isEmpty();
    }

    private long put(int key) {
        apply(new Command.Write(KeyNamespace.DATA, List.of(), List.of(new Mutation.Put(key(key), MEBIBYTE))));
        return state.header().revision();
    }

    private static Command delete(int key) {
        return new Command.Write(KeyNamespace.DATA, List.of(), List.of(new Mutation.Delete(key(key))));
    }

    private static Bytes key(int number) {
        return Bytes.utf8("k" + number);
    }

    private List<CommandResult> apply(Command... commands) {
        ApplyResult result = machine.apply(List.of(entry(commands)));
        pruner.load(state);
        return result.results().get(0);
    }

    private CommittedEntry entry(Command... commands) {
        ClockReading clock = CommandGroup.needClock(List.of(commands)) ? new ClockReading(1, 0) : null;
        return new CommittedEntry(new LogPosition(1, ++index), new CommandGroup(nowMillis, clock, List.of(commands)));
    }

    private RevisionsRecord history() {
        return RevisionsRecord.read(state).orElseThrow();
    }
}
