package io.raftkv.node.expiry;

import io.raftkv.command.Bytes;
import io.raftkv.command.ClockReading;
import io.raftkv.command.KeyNamespace;
import io.raftkv.node.cluster.SystemRecordCache;
import io.raftkv.node.revision.RevisionPruner;
import io.raftkv.statemachine.ClockRecord;
import io.raftkv.statemachine.ConsulRecord;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.LockDelays;
import io.raftkv.statemachine.NestingRecord;
import io.raftkv.statemachine.RevisionsRecord;
import io.raftkv.statemachine.SessionRecord;
import io.raftkv.statemachine.StoredValue;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Tracks the sessions, key deadlines and service clock that this node has applied. It is created before the engine,
 * which applies entries during startup. Thread-safe.
 */
public final class ExpiryTracker implements SystemRecordCache {
    final ServiceClock clock;
    final SessionTable sessions;
    final ExpiredKeyScanner keys;
    final RecordPruner pruner;
    private final RevisionPruner revisions;
    private volatile StoredValue storedClock;
    private volatile boolean nesting;
    private volatile Runnable changeListener = () -> {};

    public ExpiryTracker(KeySpaceReader state, LongSupplier nanoClock) {
        clock = new ServiceClock(nanoClock);
        sessions = new SessionTable(clock);
        keys = new ExpiredKeyScanner(state);
        pruner = new RecordPruner(state);
        revisions = new RevisionPruner(state);
    }

    @Override
    public void load(KeySpaceReader reader) {
        storedClock = reader.get(KeyNamespace.SYSTEM, ClockRecord.KEY);
        nesting = NestingRecord.existsIn(reader);
        sessions.clear();
        pruner.load(reader);
        revisions.load(reader);
        if (isInUse()) {
            keys.mark(ExpiredKeyScanner.INDEX.start());
            reader.scan(KeyNamespace.SYSTEM, SessionRecord.ALL, false, (key, value) -> {
                sessions.applied(SessionRecord.idOf(key), SessionRecord.decode(value));
                return true;
            });
        }
    }

    @Override
    public void onApplied(Bytes key, StoredValue value) {
        if (key.equals(ClockRecord.KEY)) {
            storedClock = value;
        } else if (SessionRecord.ALL.contains(key)) {
            sessions.applied(SessionRecord.idOf(key), value == null ? null : SessionRecord.decode(value));
            changeListener.run();
        } else if (value != null && ExpiredKeyScanner.INDEX.contains(key)) {
            keys.mark(key);
            changeListener.run();
        } else if (key.equals(ConsulRecord.KEY) || LockDelays.ALL.contains(key)) {
            pruner.onApplied(key, value);
            changeListener.run();
        } else if (key.equals(NestingRecord.KEY)) {
            nesting = true;
        } else if (key.equals(RevisionsRecord.KEY)) {
            revisions.onApplied(key, value);
            changeListener.run();
        }
    }

    /**
     * @param term supplies the term in which this node leads and has applied all earlier entries, or 0 if it is not the
     *     leader
     */
    public synchronized void updateLeadership(LongSupplier term) {
        long leaderTerm = term.getAsLong();
        if (leaderTerm == 0) {
            clock.stop();
        } else if (leaderTerm != clock.term()) {
            // Do both atomically, or session deadlines would be compared against a different clock.
            synchronized (sessions) {
                clock.start(leaderTerm, storedMillis());
                sessions.renewAll();
            }
            changeListener.run();
        }
    }

    /** Returns whether the cluster has ever had a session or a key with a TTL. */
    public boolean isInUse() {
        return storedClock != null;
    }

    /** Returns the record that exists once the Consul API is enabled. */
    public Optional<ConsulRecord> consul() {
        return pruner.consul();
    }

    /** Returns whether the cluster has ever applied a nested transaction. */
    public boolean usesNesting() {
        return nesting;
    }

    public RevisionPruner revisions() {
        return revisions;
    }

    public ClockReading reading() {
        return clock.reading();
    }

    /** Returns the service clock's time. A follower learns it only from the log and may be up to one tick behind. */
    long nowMillis() {
        return Math.max(storedMillis(), clock.reading().millis());
    }

    long storedMillis() {
        return ClockRecord.millis(storedClock);
    }

    /** Returns whether this node is the leader and a key or session may expire. */
    boolean needsExpiryChecks() {
        return clock.term() != 0
                && (keys.mayHaveDeadlines() || sessions.size() > 0 || pruner.hasWork() || revisions.hasWork());
    }

    /** @param listener called on the apply thread when {@link #needsExpiryChecks} may have become true */
    void onChange(Runnable listener) {
        changeListener = listener;
    }
}
