package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.ClockReading;
import io.raftkv.command.Command;
import io.raftkv.command.CommandResult;
import io.raftkv.command.Condition;
import io.raftkv.command.ExpiryPolicy;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.Mutation;
import io.raftkv.command.MutationResult;
import io.raftkv.command.RangeResult;
import java.util.ArrayList;
import java.util.List;

/** Implements the commands. It applies a batch of entries to a {@link PendingState}. */
final class BatchApplier implements Command.Visitor<CommandResult> {
    /** Later results with values are discarded. Results are not part of the state, so replicas may differ in this. */
    private static final long RESULT_BYTES_MAX = 2L * Command.Transaction.RESULT_BYTES_MAX;

    private final PendingState pending;
    private final KeySpaceReader state;
    /** The service clock, which is set from the first entry with a timed command onward. */
    private long clockMillis;

    private long resultBytes;

    BatchApplier(PendingState pending) {
        this.pending = pending;
        this.state = pending.reader();
    }

    List<CommandResult> apply(CommittedEntry entry) {
        pending.beginEntry(entry);
        if (entry.group().clock() != null) {
            advanceClock(entry.group().clock());
        }
        List<CommandResult> results = new ArrayList<>(entry.group().commands().size());
        for (Command command : entry.group().commands()) {
            pending.beginCommand();
            results.add(command.accept(this));
        }
        pending.endEntry();
        return results;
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
            ValueMetadata current = pending.metadata(write.space(), condition.key());
            if (!holds(condition, current)) {
                return new CommandResult.ConditionFailed(i, condition.key(), current == null ? 0 : current.revision());
            }
        }
        List<MutationResult> results = new ArrayList<>(write.mutations().size());
        for (Mutation mutation : write.mutations()) {
            results.add(mutate(write.space(), mutation, null));
        }
        return new CommandResult.Written(pending.revision(), results);
    }

    @Override
    public CommandResult openEpoch(Command.OpenEpoch openEpoch) {
        return pending.openEpoch(openEpoch);
    }

    @Override
    public CommandResult openSession(Command.OpenSession open) {
        long id = pending.nextRevision();
        putSession(id, new SessionRecord(open.ttlMillis(), open.name(), open.by(), Bytes.EMPTY, open.options()));
        return new CommandResult.SessionOpened(id);
    }

    @Override
    public CommandResult endSession(Command.EndSession end) {
        SessionRecord session = session(end.id());
        if (session == null
                || (end.expiredInTerm() != 0
                        && end.expiredInTerm() != pending.position().term())) {
            return new CommandResult.SessionGone(end.id());
        }
        // Resume where the last step stopped, because skipping deleted index entries is slow.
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
            ValueMetadata current = pending.metadata(KeyNamespace.DATA, key);
            if (current != null && current.expiry() != null && current.expiry().kind() == ExpiryKind.LOCK) {
                pending.store(
                        KeyNamespace.DATA,
                        key,
                        current,
                        state.get(KeyNamespace.DATA, key).releasedAt(pending.nextRevision()),
                        null);
                releasedBytes += current.bytes();
            } else {
                change(KeyNamespace.DATA, new Mutation.Delete(key), current, ExpiryCause.SESSION);
            }
            if (delayMillis > 0) {
                pending.replaceDerivedRecord(LockDelays.recordKey(key), LockDelays.until(clockMillis + delayMillis));
            }
        }
        mutate(KeyNamespace.SYSTEM, new Mutation.Delete(SessionRecord.key(end.id())), null);
        return new CommandResult.SessionEnded(true);
    }

    @Override
    public CommandResult expire(Command.Expire expire) {
        if (expire.keys().isEmpty()) {
            pending.advanceRevision(); // revisions trigger snapshots, which a log of clock ticks also needs
        }
        int deleted = 0;
        for (Condition.RevisionIs due : expire.keys()) {
            ValueMetadata current = pending.metadata(KeyNamespace.DATA, due.key());
            if (holds(due, current) && current != null && isExpired(current.expiry())) {
                change(KeyNamespace.DATA, new Mutation.Delete(due.key()), current, ExpiryCause.EXPIRED);
                deleted++;
            }
        }
        return new CommandResult.Expired(deleted);
    }

    @Override
    public CommandResult enableConsul(Command.EnableConsul enable) {
        pending.advanceRevision();
        pending.setConsul(new ConsulRecord(
                enable.datacenter(),
                pending.consul().map(ConsulRecord::floor).orElse(pending.revision()),
                pending.consul().map(ConsulRecord::tombstones).orElse(0L)));
        return new CommandResult.Done();
    }

    @Override
    public CommandResult transaction(Command.Transaction transaction) {
        return new TransactionEvaluator(state, pending.revision(), clockMillis)
                .run(transaction.steps(), this::storeData);
    }

    @Override
    public CommandResult rangeTransaction(Command.RangeTransaction transaction) {
        if (transaction.nesting() > 0 && !NestingRecord.existsIn(state)) {
            pending.addDerivedRecord(NestingRecord.KEY, NestingRecord.VALUE);
        }
        CommandResult result =
                new RangeTransactionEvaluator(state, pending.revision()).run(transaction, this::storeData);
        if (result instanceof CommandResult.Branched branched) {
            long bytes = 0;
            for (RangeResult operation : branched.results().orElseThrow()) {
                bytes += operation.sizeBytes();
            }
            if (resultBytes + bytes > RESULT_BYTES_MAX) {
                return branched.withoutResults();
            }
            resultBytes += bytes;
        }
        return result;
    }

    private void storeData(Bytes key, StoredValue next) {
        pending.store(KeyNamespace.DATA, key, pending.metadata(KeyNamespace.DATA, key), next, null);
    }

    @Override
    public CommandResult enableHistory(Command.EnableHistory enable) {
        pending.advanceRevision();
        if (pending.revision() <= enable.revisionAbove()) {
            // The other store's clients resume one revision after their last, which must be below the floor.
            pending.jumpTo(enable.revisionAbove() + 2, HistoryLossCause.REVISION_RAISED);
        }
        pending.history().enable(enable.maxAgeMillis(), enable.maxBytes());
        return new CommandResult.Done();
    }

    @Override
    public CommandResult pruneHistory(Command.PruneHistory prune) {
        pending.advanceRevision();
        pending.history().prune(prune.floor());
        return new CommandResult.Done();
    }

    @Override
    public CommandResult prune(Command.Prune prune) {
        pending.consul()
                .ifPresent(record ->
                        pending.setConsul(record.withFloorAtLeast(Math.min(prune.floor(), pending.revision()))));
        pending.advanceRevision();
        for (Bytes key : prune.records()) {
            StoredValue record = state.get(KeyNamespace.SYSTEM, key);
            if (record == null) {
                continue;
            }
            if (LockDelays.ALL.contains(key) && LockDelays.endMillis(record) <= clockMillis) {
                pending.updateDerivedRecord(key, record, null);
            } else if (Tombstones.ALL.contains(key)
                    && record.revision() <= pending.consul().orElseThrow().floor()) {
                pending.updateDerivedRecord(key, record, null);
                pending.setConsul(pending.consul().orElseThrow().plusTombstones(-1));
            }
        }
        return new CommandResult.Done();
    }

    private boolean isExpired(KeyExpiry end) {
        return end != null && end.kind() == ExpiryKind.DEADLINE && end.number() <= clockMillis;
    }

    private void advanceClock(ClockReading reading) {
        StoredValue stored = state.get(KeyNamespace.SYSTEM, ClockRecord.KEY);
        clockMillis = Math.max(
                ClockRecord.millis(stored), reading.term() == pending.position().term() ? reading.millis() : 0);
        pending.updateDerivedRecord(ClockRecord.KEY, stored, ClockRecord.of(clockMillis));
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
        return change(keyNamespace, mutation, pending.metadata(keyNamespace, mutation.key()), cause);
    }

    private MutationResult change(
            KeyNamespace keyNamespace, Mutation mutation, ValueMetadata current, ExpiryCause cause) {
        if (mutation instanceof Mutation.Put put) {
            long next = pending.nextRevision();
            return pending.store(
                    keyNamespace,
                    put.key(),
                    current,
                    new StoredValue(next, put.value(), expiryOf(put.expiry()), next, put.flags(), 0),
                    cause);
        }
        return current == null
                ? new MutationResult(0, false)
                : pending.store(keyNamespace, mutation.key(), current, null, cause);
    }

    private KeyExpiry expiryOf(ExpiryPolicy expiryPolicy) {
        if (expiryPolicy instanceof ExpiryPolicy.Ttl ttl) {
            return KeyExpiry.atDeadline(clockMillis + ttl.millis());
        }
        return expiryPolicy instanceof ExpiryPolicy.Session session ? KeyExpiry.withSession(session.id()) : null;
    }
}
