package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.CommandResult;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.LogPosition;
import io.raftkv.command.MutationResult;
import io.raftkv.command.StateHash;
import io.raftkv.command.StateHeader;
import io.raftkv.util.InvariantViolation;
import java.util.ArrayList;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Accumulates a batch's changes in memory, without modifying the underlying key space. It keeps the revision, totals,
 * hash, expiry indexes, tombstones and revision history consistent with each change.
 */
final class PendingState {
    /** Far exceeds the revision increase for one epoch. */
    private static final long REVISIONS_LEFT_MIN = 1L << 33;

    /** The listener for a serving agent, which does not need replaced values and so avoids reading them. */
    static final Consumer<KeyChange> NO_LISTENER = change -> {};

    /** The state including the changes of this batch. */
    private final KeySpaceReader state;

    private final ValueMetadataCache recent;
    private final StateHasher hasher;
    private final Consumer<KeyChange> listener;
    private final ChangeSet changeSet = new ChangeSet();
    private final PendingHistory history;

    private AppliedChanges appliedChanges;
    private LogPosition position;
    private long revision;
    private long stampMillis;
    private long entryStampMillis;
    private long epoch;
    private long keyCount;
    private long dataBytes;
    private StateHash hash;
    /** The revision before the current command. */
    private long commandStartRevision;

    private Optional<ConsulRecord> consul;

    private boolean consulChanged;

    /**
     * Creates a state without changes.
     *
     * @param recent a cache that is consistent with {@code before}, and is updated to match the resulting state
     */
    PendingState(
            KeySpaceReader before,
            StateHeader header,
            Optional<ConsulRecord> consul,
            Optional<RevisionsRecord> revisions,
            ValueMetadataCache recent,
            StateHasher hasher,
            Consumer<KeyChange> listener) {
        this.state = new OverlayReader(before, changeSet);
        this.history = new PendingHistory(this, revisions);
        this.recent = recent;
        this.hasher = hasher;
        this.listener = listener;
        this.appliedChanges = new AppliedChanges(header.revision(), new ArrayList<>());
        this.position = header.applied();
        this.revision = header.revision();
        this.stampMillis = header.stampMillis();
        this.epoch = header.epoch();
        this.keyCount = header.keyCount();
        this.dataBytes = header.dataBytes();
        this.hash = header.hash();
        this.consul = consul;
    }

    void beginEntry(CommittedEntry entry) {
        position = entry.position();
        entryStampMillis = entry.group().stampMillis();
        // Timestamps must not decrease if a new leader's clock is behind its predecessor's.
        stampMillis = Math.max(stampMillis, entry.group().stampMillis());
    }

    void beginCommand() {
        commandStartRevision = revision;
    }

    void endEntry() {
        history.endEntry();
        if (consulChanged) {
            replaceDerivedRecord(ConsulRecord.KEY, consul.orElseThrow().encode());
            consulChanged = false;
        }
    }

    LogPosition position() {
        return position;
    }

    long entryStampMillis() {
        return entryStampMillis;
    }

    PendingHistory history() {
        return history;
    }

    ChangeSet changes() {
        return changeSet;
    }

    AppliedChanges appliedChanges() {
        return appliedChanges;
    }

    StateHeader header() {
        return new StateHeader(position, revision, stampMillis, epoch, keyCount, dataBytes, hash);
    }

    long epoch() {
        return epoch;
    }

    KeySpaceReader reader() {
        return state;
    }

    Optional<ConsulRecord> consul() {
        return consul;
    }

    long revision() {
        return revision;
    }

    long nextRevision() {
        return revisionPlus(1);
    }

    void advanceRevision() {
        revision = nextRevision();
    }

    CommandResult.EpochOpened openEpoch(Command.OpenEpoch openEpoch) {
        if (openEpoch.epoch() > epoch) {
            epoch = openEpoch.epoch();
            jumpTo(
                    openEpoch.revisionAfter(revisionPlus(REVISIONS_LEFT_MIN) - REVISIONS_LEFT_MIN),
                    HistoryLossCause.NEW_EPOCH);
        }
        return new CommandResult.EpochOpened(epoch, revision);
    }

    /** Skips revisions that clients may have seen before a restore or migration. Those clients must read all keys again. */
    void jumpTo(long higherRevision, HistoryLossCause cause) {
        revision = higherRevision;
        appliedChanges = new AppliedChanges(revision, new ArrayList<>());
        consul.ifPresent(record -> setConsul(record.withFloorAtLeast(revision)));
        history.erase(cause);
    }

    /**
     * Replaces or deletes a key at the next revision.
     *
     * @param value {@code null} for a deletion
     */
    MutationResult store(
            KeyNamespace keyNamespace, Bytes key, ValueMetadata current, StoredValue value, ExpiryCause cause) {
        boolean versioned = keyNamespace == KeyNamespace.DATA && history.isEnabled();
        StoredValue replaced = versioned && current != null ? state.get(keyNamespace, key) : null;
        StoredValue next = replaced == null || value == null ? value : value.succeeding(replaced);
        boolean first = revision == commandStartRevision;
        advanceRevision();
        if (listener != NO_LISTENER) {
            listener.accept(new KeyChange(
                    position,
                    entryStampMillis,
                    revision,
                    keyNamespace,
                    key,
                    state.get(keyNamespace, key),
                    next,
                    cause));
        }
        if (keyNamespace == KeyNamespace.DATA) {
            long previous = current == null ? 0 : current.revision();
            AppliedKeyChange change =
                    new AppliedKeyChange(revision, previous, first, key, next == null ? null : next.value(), cause);
            appliedChanges.steps().add(change);
            if (versioned) {
                history.add(change, replaced);
            }
        }
        if (current != null) {
            hash = hash.minus(current.hash());
            count(keyNamespace, -1, -current.bytes());
            if (current.expiry() != null) {
                updateDerivedRecord(
                        current.expiry().indexKey(key), new StoredValue(current.revision(), Bytes.EMPTY), null);
            }
        }
        if (next == null) {
            changeSet.remove(keyNamespace, key);
            recent.remove(keyNamespace, key);
            if (keyNamespace == KeyNamespace.DATA && consul.isPresent()) {
                addTombstone(key);
            }
            return new MutationResult(0, true);
        }
        changeSet.put(keyNamespace, key, next);
        ValueMetadata written = cacheMetadata(keyNamespace, key, next);
        hash = hash.plus(written.hash());
        count(keyNamespace, 1, written.bytes());
        if (next.expiry() != null) {
            updateDerivedRecord(next.expiry().indexKey(key), null, new StoredValue(revision, Bytes.EMPTY));
        }
        return new MutationResult(revision, current != null);
    }

    /** Returns the current value's metadata, or {@code null} if the key is absent. */
    ValueMetadata metadata(KeyNamespace keyNamespace, Bytes key) {
        ValueMetadata cached = recent.get(keyNamespace, key);
        if (cached != null) {
            return cached;
        }
        StoredValue current = state.get(keyNamespace, key);
        return current == null ? null : cacheMetadata(keyNamespace, key, current);
    }

    /** Updates a derived record, which is part of the hash but does not consume a revision. */
    void updateDerivedRecord(Bytes key, StoredValue current, StoredValue next) {
        if (current != null) {
            hash = hash.minus(hasher.of(KeyNamespace.SYSTEM, key, current));
        }
        if (next == null) {
            changeSet.remove(KeyNamespace.SYSTEM, key);
        } else {
            addDerivedRecord(key, next);
        }
    }

    /** Adds a derived record that does not exist, and returns its share of the state hash. */
    StateHash addDerivedRecord(Bytes key, StoredValue value) {
        StateHash share = hasher.of(KeyNamespace.SYSTEM, key, value);
        changeSet.put(KeyNamespace.SYSTEM, key, value);
        hash = hash.plus(share);
        return share;
    }

    void removeDerivedRecord(Bytes key, StateHash share) {
        changeSet.remove(KeyNamespace.SYSTEM, key);
        hash = hash.minus(share);
    }

    /** Sets a derived record and returns its previous value, or {@code null}. */
    StoredValue replaceDerivedRecord(Bytes key, StoredValue next) {
        StoredValue current = state.get(KeyNamespace.SYSTEM, key);
        updateDerivedRecord(key, current, next);
        return current;
    }

    /** Changes the record, which is hashed and stored once, at the end of the entry. */
    void setConsul(ConsulRecord record) {
        consul = Optional.of(record);
        consulChanged = true;
    }

    private void addTombstone(Bytes key) {
        if (replaceDerivedRecord(Tombstones.recordKey(key), new StoredValue(revision, Bytes.EMPTY)) == null) {
            setConsul(consul.orElseThrow().plusTombstones(1));
        }
    }

    private void count(KeyNamespace keyNamespace, int keys, long bytes) {
        if (keyNamespace == KeyNamespace.DATA) {
            keyCount += keys;
            dataBytes += bytes;
        }
    }

    private ValueMetadata cacheMetadata(KeyNamespace keyNamespace, Bytes key, StoredValue value) {
        long bytes = key.length() + value.value().length();
        ValueMetadata metadata =
                new ValueMetadata(value.revision(), bytes, hasher.of(keyNamespace, key, value), value.expiry());
        recent.put(keyNamespace, key, metadata);
        return metadata;
    }

    private long revisionPlus(long increment) {
        if (revision > Long.MAX_VALUE - increment) {
            throw new InvariantViolation("the revision counter is exhausted: " + revision);
        }
        return revision + increment;
    }
}
