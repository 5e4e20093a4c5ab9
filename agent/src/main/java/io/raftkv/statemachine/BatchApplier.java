package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.ClockReading;
import io.raftkv.command.Command;
import io.raftkv.command.CommandResult;
import io.raftkv.command.Condition;
import io.raftkv.command.ExpiryPolicy;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.LogPosition;
import io.raftkv.command.Mutation;
import io.raftkv.command.MutationResult;
import io.raftkv.command.StateHash;
import io.raftkv.command.StateHeader;
import io.raftkv.util.InvariantViolation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Applies a batch of entries in memory, accumulating their changes without modifying the underlying key space. */
final class BatchApplier implements Command.Visitor<CommandResult> {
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

    private AppliedChanges appliedChanges;
    private LogPosition position;
    private long revision;
    private long stampMillis;
    private long epoch;
    private long keyCount;
    private long dataBytes;
    private StateHash hash;
    /** The revision before the current command. */
    private long commandStartRevision;
    /** The service clock, which is set from the first entry with a timed command onward. */
    private long clockMillis;
    /** The current record, or {@code null} until a command needs it. Puts never do. */
    private Optional<ConsulRecord> consul;

    private boolean consulChanged;

    /**
     * Creates a batch.
     *
     * @param recent a cache that is consistent with {@code before}, and is updated to match the resulting state
     */
    BatchApplier(
            KeySpaceReader before,
            StateHeader header,
            ValueMetadataCache recent,
            StateHasher hasher,
            Consumer<KeyChange> listener) {
        this.state = new OverlayReader(before, changeSet);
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
    }

    List<CommandResult> apply(CommittedEntry entry) {
        position = entry.position();
        // Timestamps must not decrease if a new leader's clock is behind its predecessor's.
        stampMillis = Math.max(stampMillis, entry.group().stampMillis());
        if (entry.group().clock() != null) {
            advanceClock(entry.group().clock());
        }
        List<CommandResult> results = new ArrayList<>(entry.group().commands().size());
        for (Command command : entry.group().commands()) {
            commandStartRevision = revision;
            results.add(command.accept(this));
        }
        if (consulChanged) {
            replaceDerivedRecord(ConsulRecord.KEY, consul.orElseThrow().encode());
            consulChanged = false;
        }
        return results;
    }

    LogPosition position() {
        return position;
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

    @Override
    public CommandResult write(Command.Write write) {
        // Check sessions before conditions, so that a lock waiter learns that it can never acquire the lock.
        for (Mutation mutation : write.mutations()) {
            if (mutation instanceof Mutation.Put put
                    && put.expiry() instanceof ExpiryPolicy.Session session
                    && SessionRecord.readActive(state, session.id()).isEmpty()) {
                return new CommandResult.SessionGone(session.id());
            }
        }
        List<Condition> conditions = write.conditions();
        for (int i = 0; i < conditions.size(); i++) {
            Condition condition = conditions.get(i);
            ValueMetadata current = metadata(write.space(), condition.key());
            if (!holds(condition, current)) {
                return new CommandResult.ConditionFailed(i, condition.key(), current == null ? 0 : current.revision());
            }
        }
        List<MutationResult> results = new ArrayList<>(write.mutations().size());
        for (Mutation mutation : write.mutations()) {
            results.add(mutate(write.space(), mutation, null));
        }
        return new CommandResult.Written(revision, results);
    }

    @Override
    public CommandResult openEpoch(Command.OpenEpoch openEpoch) {
        if (openEpoch.epoch() > epoch) {
            epoch = openEpoch.epoch();
            revision = openEpoch.revisionAfter(revisionPlus(REVISIONS_LEFT_MIN) - REVISIONS_LEFT_MIN);
            appliedChanges = new AppliedChanges(revision, new ArrayList<>());
            // After a restore, every prefix may differ from what a client has seen.
            consul().ifPresent(record -> setConsul(record.withFloorAtLeast(revision)));
        }
        return new CommandResult.EpochOpened(epoch, revision);
    }

    @Override
    public CommandResult openSession(Command.OpenSession open) {
        long id = revisionPlus(1);
        putSession(id, new SessionRecord(open.ttlMillis(), open.name(), open.by(), Bytes.EMPTY, open.options()));
        return new CommandResult.SessionOpened(id);
    }

    @Override
    public CommandResult endSession(Command.EndSession end) {
        SessionRecord session = session(end.id());
        if (session == null || (end.expiredInTerm() != 0 && end.expiredInTerm() != position.term())) {
            return new CommandResult.SessionGone(end.id());
        }
        // Resume where the last step stopped, because skipping tombstones is slow.
        KeyRange remaining =
                KeyExpiry.withSession(end.id()).indexRange().intersect(new KeyRange(session.endedAt(), null));
        long delayMillis = session.options() == null ? 0 : session.options().effectiveLockDelayMillis();
        int keys = 0;
        long releasedBytes = 0;
        for (Bytes entry : firstEntries(remaining, Command.EndSession.KEYS_MAX + 1)) {
            if (keys++ == Command.EndSession.KEYS_MAX || releasedBytes >= Command.EndSession.RELEASED_BYTES_MAX) {
                putSession(end.id(), session.endingAt(entry));
                return new CommandResult.SessionEnded(false);
            }
            Bytes key = ExpiryKind.SESSION.keyOf(entry);
            ValueMetadata current = metadata(KeyNamespace.DATA, key);
            if (current != null && current.expiry() != null && current.expiry().kind() == ExpiryKind.LOCK) {
                store(
                        KeyNamespace.DATA,
                        key,
                        current,
                        state.get(KeyNamespace.DATA, key).releasedAt(revisionPlus(1)),
                        null);
                releasedBytes += current.bytes();
            } else {
                change(KeyNamespace.DATA, new Mutation.Delete(key), current, ExpiryCause.SESSION);
            }
            if (delayMillis > 0) {
                replaceDerivedRecord(LockDelays.recordKey(key), LockDelays.until(clockMillis + delayMillis));
            }
        }
        mutate(KeyNamespace.SYSTEM, new Mutation.Delete(SessionRecord.key(end.id())), null);
        return new CommandResult.SessionEnded(true);
    }

    @Override
    public CommandResult expire(Command.Expire expire) {
        if (expire.keys().isEmpty()) {
            revision = revisionPlus(1); // revisions trigger snapshots, which a log of clock ticks also needs
        }
        int deleted = 0;
        for (Condition.RevisionIs due : expire.keys()) {
            ValueMetadata current = metadata(KeyNamespace.DATA, due.key());
            if (holds(due, current) && current != null && isExpired(current.expiry())) {
                change(KeyNamespace.DATA, new Mutation.Delete(due.key()), current, ExpiryCause.EXPIRED);
                deleted++;
            }
        }
        return new CommandResult.Expired(deleted);
    }

    @Override
    public CommandResult enableConsul(Command.EnableConsul enable) {
        revision = revisionPlus(1);
        setConsul(new ConsulRecord(
                enable.datacenter(),
                consul().map(ConsulRecord::floor).orElse(revision),
                consul().map(ConsulRecord::tombstones).orElse(0L)));
        return new CommandResult.Done();
    }

    @Override
    public CommandResult transaction(Command.Transaction transaction) {
        return new TransactionEvaluator(state, revision, clockMillis)
                .run(
                        transaction.steps(),
                        (key, next) -> store(KeyNamespace.DATA, key, metadata(KeyNamespace.DATA, key), next, null));
    }

    @Override
    public CommandResult prune(Command.Prune prune) {
        consul().ifPresent(record -> setConsul(record.withFloorAtLeast(Math.min(prune.floor(), revision))));
        revision = revisionPlus(1);
        for (Bytes key : prune.records()) {
            StoredValue record = state.get(KeyNamespace.SYSTEM, key);
            if (record == null) {
                continue;
            }
            if (LockDelays.ALL.contains(key) && LockDelays.endMillis(record) <= clockMillis) {
                updateDerivedRecord(key, record, null);
            } else if (Tombstones.ALL.contains(key)
                    && record.revision() <= consul().orElseThrow().floor()) {
                updateDerivedRecord(key, record, null);
                setConsul(consul().orElseThrow().plusTombstones(-1));
            }
        }
        return new CommandResult.Done();
    }

    private Optional<ConsulRecord> consul() {
        if (consul == null) {
            consul = ConsulRecord.read(state);
        }
        return consul;
    }

    /** Changes the record, which is hashed and stored once, at the end of the entry. */
    private void setConsul(ConsulRecord record) {
        consul = Optional.of(record);
        consulChanged = true;
    }

    private void addTombstone(Bytes key) {
        if (replaceDerivedRecord(Tombstones.recordKey(key), new StoredValue(revision, Bytes.EMPTY)) == null) {
            setConsul(consul().orElseThrow().plusTombstones(1));
        }
    }

    private boolean isExpired(KeyExpiry end) {
        return end != null && end.kind() == ExpiryKind.DEADLINE && end.number() <= clockMillis;
    }

    private void advanceClock(ClockReading reading) {
        StoredValue stored = state.get(KeyNamespace.SYSTEM, ClockRecord.KEY);
        clockMillis = Math.max(ClockRecord.millis(stored), reading.term() == position.term() ? reading.millis() : 0);
        updateDerivedRecord(ClockRecord.KEY, stored, ClockRecord.of(clockMillis));
    }

    private SessionRecord session(long id) {
        StoredValue stored = state.get(KeyNamespace.SYSTEM, SessionRecord.key(id));
        return stored == null ? null : SessionRecord.decode(stored);
    }

    private void putSession(long id, SessionRecord session) {
        mutate(KeyNamespace.SYSTEM, new Mutation.Put(SessionRecord.key(id), session.encode()), null);
    }

    private List<Bytes> firstEntries(KeyRange index, int count) {
        List<Bytes> entries = new ArrayList<>();
        state.scan(KeyNamespace.SYSTEM, index, false, (entry, value) -> entries.add(entry) && entries.size() < count);
        return entries;
    }

    private static boolean holds(Condition condition, ValueMetadata current) {
        if (condition instanceof Condition.RevisionIs expected) {
            return expected.revision() == (current == null ? 0 : current.revision());
        }
        return current != null;
    }

    /**
     * Applies one mutation.
     *
     * @param cause {@code null} if a client requested it
     */
    private MutationResult mutate(KeyNamespace keyNamespace, Mutation mutation, ExpiryCause cause) {
        return change(keyNamespace, mutation, metadata(keyNamespace, mutation.key()), cause);
    }

    private MutationResult change(
            KeyNamespace keyNamespace, Mutation mutation, ValueMetadata current, ExpiryCause cause) {
        if (mutation instanceof Mutation.Put put) {
            long next = revisionPlus(1);
            return store(
                    keyNamespace,
                    put.key(),
                    current,
                    new StoredValue(next, put.value(), expiryOf(put.expiry()), next, put.flags(), 0),
                    cause);
        }
        return current == null
                ? new MutationResult(0, false)
                : store(keyNamespace, mutation.key(), current, null, cause);
    }

    /**
     * Replaces or deletes a key at the next revision.
     *
     * @param next {@code null} for a deletion
     */
    private MutationResult store(
            KeyNamespace keyNamespace, Bytes key, ValueMetadata current, StoredValue next, ExpiryCause cause) {
        boolean first = revision == commandStartRevision;
        revision = revisionPlus(1);
        if (listener != NO_LISTENER) {
            listener.accept(new KeyChange(
                    position, stampMillis, revision, keyNamespace, key, state.get(keyNamespace, key), next, cause));
        }
        if (keyNamespace == KeyNamespace.DATA) {
            long previous = current == null ? 0 : current.revision();
            appliedChanges
                    .steps()
                    .add(new AppliedKeyChange(
                            revision, previous, first, key, next == null ? null : next.value(), cause));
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
            if (keyNamespace == KeyNamespace.DATA && consul().isPresent()) {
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

    private KeyExpiry expiryOf(ExpiryPolicy expiryPolicy) {
        if (expiryPolicy instanceof ExpiryPolicy.Ttl ttl) {
            return KeyExpiry.atDeadline(clockMillis + ttl.millis());
        }
        return expiryPolicy instanceof ExpiryPolicy.Session session ? KeyExpiry.withSession(session.id()) : null;
    }

    /** Updates a derived record, which is part of the hash but does not consume a revision. */
    private void updateDerivedRecord(Bytes key, StoredValue current, StoredValue next) {
        if (current != null) {
            hash = hash.minus(hasher.of(KeyNamespace.SYSTEM, key, current));
        }
        if (next == null) {
            changeSet.remove(KeyNamespace.SYSTEM, key);
        } else {
            changeSet.put(KeyNamespace.SYSTEM, key, next);
            hash = hash.plus(hasher.of(KeyNamespace.SYSTEM, key, next));
        }
    }

    /** Sets a derived record and returns its previous value, or {@code null}. */
    private StoredValue replaceDerivedRecord(Bytes key, StoredValue next) {
        StoredValue current = state.get(KeyNamespace.SYSTEM, key);
        updateDerivedRecord(key, current, next);
        return current;
    }

    private void count(KeyNamespace keyNamespace, int keys, long bytes) {
        if (keyNamespace == KeyNamespace.DATA) {
            keyCount += keys;
            dataBytes += bytes;
        }
    }

    /** Returns the current value's metadata, or {@code null} if the key is absent. */
    private ValueMetadata metadata(KeyNamespace keyNamespace, Bytes key) {
        ValueMetadata cached = recent.get(keyNamespace, key);
        if (cached != null) {
            return cached;
        }
        StoredValue current = state.get(keyNamespace, key);
        return current == null ? null : cacheMetadata(keyNamespace, key, current);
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
