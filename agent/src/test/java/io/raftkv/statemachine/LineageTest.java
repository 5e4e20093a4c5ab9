package io.raftkv.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.command.Command;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.LogPosition;
import io.raftkv.command.StateHeader;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A lineage holds the fingerprints of up to 64 of a log's terms, by which backups detect a forked history. Replicas of
 * one log must never appear forked, but a replica that was reverted and then written to must.
 */
final class LineageTest {
    private final KvStateMachine original = new KvStateMachine(new MemoryKeySpace());
    private final KvStateMachine other = new KvStateMachine(new MemoryKeySpace());

    @Test
    void shouldAgreeRegardlessOfBatchesAndSnapshots() {
        List<CommittedEntry> log = List.of(entry(1, 2, 10), entry(1, 3, 11), entry(3, 6, 12), entry(4, 8, 13));
        original.apply(log);

        for (CommittedEntry entry : log) {
            other.apply(List.of(entry));
            assertThat(point(other).leadsTo(point(original))).isTrue();
            if (entry.position().index() > 2 && entry.position().index() < 8) {
                other.skip(new LogPosition(
                        entry.position().term() + 1, entry.position().index() + 1));
                assertThat(point(other).leadsTo(point(original))).isTrue();
            }
        }
        assertThat(point(original).lineage().starts()).hasSize(3);
        assertThat(point(original).leadsTo(point(other))).isTrue();
    }

    @Test
    void shouldDistinguishLogsWithTheSameTermsAndIndexesAfterManyElections() {
        original.apply(List.of(entry(1, 2, 10)));
        other.apply(List.of(entry(1, 2, 11)));
        for (int term = 2; term < 200; term++) {
            other.apply(List.of(entry(term, 2L * term, 20)));
        }

        assertThat(point(original).sharesLogWith(point(other))).isFalse();
        assertThat(point(other).lineage().starts()).hasSize(64);
    }

    @Test
    void shouldDetectASingleRevertedWrite() {
        original.apply(List.of(entry(1, 2, 10), entry(1, 3, 11)));
        other.apply(List.of(entry(1, 2, 10), entry(2, 4, 12)));

        assertThat(point(original).sharesLogWith(point(other))).isFalse();
    }

    @Test
    void shouldStartAgainInANewEpoch() {
        original.apply(List.of(entry(1, 2, 10), entry(2, 4, 11)));

        original.apply(new LogPosition(3, 6), new CommandGroup(12, List.of(new Command.OpenEpoch(2))));

        assertThat(point(original).lineage().starts()).hasSize(1);
    }

    private static CommittedEntry entry(long term, long index, long stampMillis) {
        return new CommittedEntry(
                new LogPosition(term, index), new CommandGroup(stampMillis, List.of(new Command.OpenEpoch(1))));
    }

    private static HistoryPoint point(KvStateMachine machine) {
        StateHeader header = machine.keySpace().header();
        return new HistoryPoint(
                "cluster",
                header.epoch(),
                header.applied(),
                header.stampMillis(),
                header.hash().toHex(),
                KvStateMachine.lineage(machine.keySpace()));
    }
}
