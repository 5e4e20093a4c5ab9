package io.raftkv.statemachine;

import io.raftkv.command.Command;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.StateHash;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Adds a batch's changes to the revision history, and removes the oldest changes when the history is too large. */
final class PendingHistory {
    /**
     * A small log entry can delete gigabytes, which would not fit in memory. Once an entry has retained this much, its
     * remaining changes are not recorded, and the history starts again after the entry.
     */
    static final int ENTRY_BYTES_MAX = 16 << 20;

    /** Pruning continues to this percentage of the limits, so that most entries need none. */
    private static final int PRUNED_PERCENT = 99;
    /** The approximate heap that a pending record or removal needs, without its content. */
    private static final int OVERHEAD_BYTES = 256;

    private final PendingState pending;
    private final List<HistoryLossCause> losses = new ArrayList<>();
    /** The record as of the last entry, or {@code null} if the history was disabled. */
    private RevisionsRecord stored;

    private RevisionsRecord record;
    private int entryChanges;
    private long entryBytes;
    /** {@code null} unless a change of the current entry was not recorded. */
    private HistoryLossCause entryLoss;

    private long heldBytes;

    PendingHistory(PendingState pending, Optional<RevisionsRecord> before) {
        this.pending = pending;
        this.stored = before.orElse(null);
        this.record = stored;
    }

    boolean isEnabled() {
        return record != null;
    }

    Optional<RevisionsRecord> record() {
        return Optional.ofNullable(record);
    }

    void enable(long maxAgeMillis, long maxBytes) {
        if (record == null) {
            record = new RevisionsRecord(maxAgeMillis, maxBytes, 0, pending.revision(), 0, 0, 0, 0);
            restart();
        } else {
            record = record.withLimits(maxAgeMillis, maxBytes);
        }
    }

    /** Makes all earlier revisions unreadable. The current revision must not belong to a change. */
    void erase(HistoryLossCause cause) {
        if (record != null) {
            losses.add(cause);
            restart();
        }
    }

    List<HistoryLossCause> losses() {
        return losses;
    }

    private void restart() {
        record = record.withFloorAtLeast(pending.revision())
                .withGapAt(pending.position().index(), pending.entryStampMillis());
    }

    /** @param before {@code null} if the key was absent */
    void add(AppliedKeyChange applied, StoredValue before) {
        if (entryBytes >= ENTRY_BYTES_MAX) {
            entryLoss = applied.cause() == ExpiryCause.SESSION
                    ? HistoryLossCause.LARGE_SESSION
                    : HistoryLossCause.LARGE_WRITE;
            return;
        }
        StateHash replacedHash = before == null
                ? StateHash.EMPTY
                : pending.addDerivedRecord(ChangeRecord.replacedKey(before.revision()), before);
        ChangeRecord change = new ChangeRecord(
                applied.revision(),
                applied.key(),
                applied.previous(),
                applied.first(),
                applied.value() == null,
                applied.cause(),
                pending.position().index(),
                pending.entryStampMillis(),
                before == null ? 0 : before.value().length(),
                replacedHash);
        pending.addDerivedRecord(ChangeRecord.recordKey(change.revision()), change.encode());
        record = record.plus(1, change.sizeBytes());
        entryChanges++;
        entryBytes += change.sizeBytes();
        heldBytes += OVERHEAD_BYTES + change.sizeBytes();
    }

    void prune(long floor) {
        if (record != null) {
            record = record.withFloorAtLeast(Math.min(floor, pending.revision()));
            removeOldest(record.floor(), Command.PruneHistory.CHANGES_MAX, () -> true);
        }
    }

    /** Enforces the size limits here, and not on the leader's schedule, so that no write rate can outrun pruning. */
    void endEntry() {
        if (record == null) {
            return;
        }
        if (entryLoss != null) {
            pending.advanceRevision();
            erase(entryLoss);
        }
        if (record.exceeds(100)) {
            removeOldest(
                    pending.revision(),
                    entryChanges + Command.PruneHistory.CHANGES_MAX,
                    () -> record.exceeds(PRUNED_PERCENT));
        }
        if (!record.equals(stored)) {
            pending.updateDerivedRecord(RevisionsRecord.KEY, stored == null ? null : stored.encode(), record.encode());
            stored = record;
        }
        entryChanges = 0;
        entryBytes = 0;
        entryLoss = null;
    }

    /** Returns whether the batch holds so many records that they must be committed before the next entry. */
    boolean needsCommit() {
        return heldBytes >= ENTRY_BYTES_MAX / 2;
    }

    /** Frees the memory of records that have been committed. */
    void onCommitted() {
        pending.changes().discard(KeyNamespace.SYSTEM, ChangeRecord.ALL);
        pending.changes().discard(KeyNamespace.SYSTEM, ChangeRecord.REPLACED_VALUES);
        heldBytes = 0;
    }

    private void removeOldest(long below, int countMax, BooleanSupplier isNeeded) {
        List<ChangeRecord> removed = new ArrayList<>();
        boolean[] complete = {true};
        ChangeRecord.scan(pending.reader(), record.prunedBelow() - 1, below - 1, change -> {
            complete[0] = removed.size() < countMax && isNeeded.getAsBoolean();
            if (complete[0]) {
                removed.add(change);
                record = record.plus(-1, -change.sizeBytes())
                        .withPrunedBelow(change.revision() + 1)
                        .withGapAt(change.index(), change.stampMillis());
            }
            return complete[0];
        });
        if (complete[0]) {
            record = record.withPrunedBelow(below);
        }
        for (ChangeRecord change : removed) {
            pending.updateDerivedRecord(ChangeRecord.recordKey(change.revision()), change.encode(), null);
            if (change.previous() != 0) {
                pending.removeDerivedRecord(ChangeRecord.replacedKey(change.previous()), change.replacedHash());
            }
            heldBytes += OVERHEAD_BYTES;
        }
    }
}
