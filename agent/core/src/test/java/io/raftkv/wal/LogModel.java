package io.raftkv.wal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * A reference model of the WAL's contents after a crash. The WAL must reflect every acknowledged call. An interrupted
 * call may have taken effect fully, not at all, or partially where that call allows it.
 */
final class LogModel {
    private long firstIndex = 1;
    private List<WalEntry> entries = new ArrayList<>();
    private Pending pending = new Pending.Nothing();

    /** The call that is in progress, and that a power cut would interrupt. */
    sealed interface Pending {
        record Nothing() implements Pending {}

        record Append(List<WalEntry> batch) implements Pending {}

        record TruncatePrefix(long firstIndexKept) implements Pending {}

        record TruncateSuffix(long lastIndexKept) implements Pending {}

        record Reset(long nextIndex) implements Pending {}
    }

    private long lastIndex() {
        return firstIndex + entries.size() - 1;
    }

    /** Makes a random call on the WAL. If the call throws, it remains pending. */
    void makeRandomCall(Wal wal, Random random) throws IOException {
        pending = randomCall(random, wal.lastTerm());
        execute(wal, pending);
        applyPendingCall(wal);
    }

    private static void execute(Wal wal, Pending call) throws IOException {
        if (call instanceof Pending.Append append) {
            wal.append(append.batch());
        } else if (call instanceof Pending.TruncatePrefix prefix) {
            wal.truncatePrefix(prefix.firstIndexKept());
        } else if (call instanceof Pending.TruncateSuffix suffix) {
            wal.truncateSuffix(suffix.lastIndexKept());
        } else if (call instanceof Pending.Reset reset) {
            wal.reset(reset.nextIndex());
        }
    }

    private Pending randomCall(Random random, long lastTerm) {
        int dice = random.nextInt(100);
        int length = entries.size();
        if (dice < 4) {
            return new Pending.Reset(lastIndex() + 1 + random.nextInt(50));
        }
        if (dice < 12 && length > 0) {
            return new Pending.TruncateSuffix(firstIndex - 1 + random.nextInt(length + 1));
        }
        if (dice < 20 && length > 0) {
            return new Pending.TruncatePrefix(firstIndex + random.nextInt(length + 1));
        }
        long term = lastTerm + random.nextInt(2);
        List<WalEntry> batch = new ArrayList<>();
        for (int count = 1 + random.nextInt(6); count > 0; count--) {
            batch.add(WalFixture.entry(term, lastIndex() + 1 + batch.size(), random.nextInt(900)));
        }
        return new Pending.Append(batch);
    }

    /** Applies the pending call to the model after the call has returned. */
    private void applyPendingCall(Wal wal) {
        if (pending instanceof Pending.Append append) {
            entries.addAll(append.batch());
        } else if (pending instanceof Pending.TruncateSuffix suffix) {
            entries = new ArrayList<>(entries.subList(0, (int) (suffix.lastIndexKept() - firstIndex + 1)));
        } else if (pending instanceof Pending.Reset reset) {
            entries = new ArrayList<>();
            firstIndex = reset.nextIndex();
        } else if (pending instanceof Pending.TruncatePrefix prefix) {
            assertThat(wal.firstIndex()).isLessThanOrEqualTo(Math.max(firstIndex, prefix.firstIndexKept()));
            entries = new ArrayList<>(entries.subList((int) (wal.firstIndex() - firstIndex), entries.size()));
            firstIndex = wal.firstIndex();
        }
        pending = new Pending.Nothing();
    }

    /** Asserts that a recovered WAL matches the model, and then resets the model to the WAL's contents. */
    void requireRecovered(Wal wal) throws IOException {
        List<WalEntry> found = WalFixture.readAll(wal);
        if (pending instanceof Pending.Reset reset && wal.firstIndex() == reset.nextIndex() && found.isEmpty()) {
            resetTo(wal, found);
            return;
        }
        long first = wal.firstIndex();
        long last = wal.lastIndex();
        assertThat(first)
                .isBetween(
                        firstIndex,
                        pending instanceof Pending.TruncatePrefix prefix
                                ? Math.max(firstIndex, prefix.firstIndexKept())
                                : firstIndex);
        long lastMin = pending instanceof Pending.TruncateSuffix suffix ? suffix.lastIndexKept() : lastIndex();
        List<WalEntry> possible = new ArrayList<>(entries);
        if (pending instanceof Pending.Append append) {
            possible.addAll(append.batch());
        }
        assertThat(last).isBetween(lastMin, firstIndex + possible.size() - 1);
        List<WalEntry> expected = possible.subList((int) (first - firstIndex), (int) (last - firstIndex + 1));
        assertThat(WalFixture.described(found)).isEqualTo(WalFixture.described(expected));
        resetTo(wal, found);
    }

    private void resetTo(Wal wal, List<WalEntry> found) {
        firstIndex = wal.firstIndex();
        entries = new ArrayList<>(found);
        pending = new Pending.Nothing();
    }
}
