package io.raftkv.node.revision;

import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.node.cluster.SystemRecordCache;
import io.raftkv.statemachine.ChangeRecord;
import io.raftkv.statemachine.HistoryLossCause;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.RevisionsRecord;
import io.raftkv.statemachine.StoredValue;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Selects the changes that the leader removes from the revision history. Only one thread calls {@link #next}. */
public final class RevisionPruner implements SystemRecordCache {
    /** Changes that expire within this interval share one log entry. */
    private static final long AGE_CHECK_MILLIS = 10_000;
    /** A smaller history is kept even if the disk is low on space. */
    private static final long NEGLIGIBLE_BYTES = 1 << 20;

    private final KeySpaceReader state;
    private volatile Optional<RevisionsRecord> record = Optional.empty();
    private final AtomicLong requestedFloor = new AtomicLong();
    private volatile Consumer<HistoryLoss> lossListener = loss -> {};
    private long lastAgeCheckMillis;
    private long previousRevision;

    public RevisionPruner(KeySpaceReader state) {
        this.state = state;
    }

    @Override
    public void load(KeySpaceReader reader) {
        record = RevisionsRecord.read(reader);
    }

    @Override
    public void onApplied(Bytes key, StoredValue value) {
        record = Optional.of(RevisionsRecord.decode(value));
    }

    /** Returns the record that this node has applied, or empty if the history is disabled. */
    public Optional<RevisionsRecord> record() {
        return record;
    }

    /** @param listener called when changes are pruned before they have reached the history's limits */
    public void onLoss(Consumer<HistoryLoss> listener) {
        lossListener = listener;
    }

    public boolean isEnabled() {
        return record.isPresent();
    }

    public boolean hasWork() {
        return record.filter(history -> history.changes() > 0).isPresent();
    }

    /** Requests the removal of all changes up to a revision, for a member that is compacting its data directory. */
    public void purgeUpTo(long revision, HistoryLoss reason) {
        long floor = Math.min(revision, state.header().revision()) + 1;
        if (requestedFloor.getAndAccumulate(floor, Math::max) < floor) {
            lossListener.accept(reason);
        }
    }

    /** @param nowMillis the wall-clock time */
    public Optional<Command> next(long nowMillis, boolean diskIsLow) {
        if (!hasWork()) {
            return Optional.empty();
        }
        RevisionsRecord history = record.orElseThrow();
        long floor = Math.max(requestedFloor.get(), floorByAge(history, nowMillis));
        if (diskIsLow && history.bytes() > NEGLIGIBLE_BYTES && previousRevision >= floor) {
            // The newest changes remain until the next call, so that watchers can still receive them.
            floor = previousRevision + 1;
            lossListener.accept(new HistoryLoss(HistoryLossCause.LOW_DISK));
        }
        previousRevision = state.header().revision();
        return floor > history.prunedBelow() || history.exceeds(100)
                ? Optional.of(new Command.PruneHistory(floor))
                : Optional.empty();
    }

    /** A timestamp far in the future also expires, or one leader's wrong clock would stop all pruning by age. */
    private long floorByAge(RevisionsRecord history, long nowMillis) {
        long[] floor = {history.floor()};
        boolean[] isFuture = {false};
        if (Math.abs(nowMillis - lastAgeCheckMillis) >= AGE_CHECK_MILLIS) {
            lastAgeCheckMillis = nowMillis;
            ChangeRecord.scan(state, history.floor() - 1, Long.MAX_VALUE, change -> {
                boolean expired = Math.abs(nowMillis - change.stampMillis()) > history.maxAgeMillis();
                if (expired) {
                    floor[0] = change.revision() + 1;
                    isFuture[0] |= change.stampMillis() > nowMillis;
                }
                return expired;
            });
        }
        if (isFuture[0]) {
            lossListener.accept(new HistoryLoss(HistoryLossCause.CLOCK));
        }
        return floor[0];
    }
}
