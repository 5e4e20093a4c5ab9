package io.raftkv.node.expiry;

import io.raftkv.command.Bytes;
import io.raftkv.command.ClockReading;
import io.raftkv.command.KeyNamespace;
import io.raftkv.node.cluster.SystemRecordCache;
import io.raftkv.statemachine.ClockRecord;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.SessionRecord;
import io.raftkv.statemachine.StoredValue;
import java.util.function.LongSupplier;

/**
 * What can end, and the clock by which it does, as this node has applied it. It exists before the engine, which applies entries
 * while it starts. Safe for any thread.
 */
public final class ExpiryState implements SystemRecordCache {
    final ServiceClock clock;
    final SessionTable sessions;
    final ExpiredKeyScanner keys;
    private volatile StoredValue storedClock;
    private volatile Runnable changeListener = () -> {};

    public ExpiryState(KeySpaceReader state, LongSupplier nanoClock) {
        clock = new ServiceClock(nanoClock);
        sessions = new SessionTable(clock);
        keys = new ExpiredKeyScanner(state);
    }

    @Override
    public void load(KeySpaceReader reader) {
        storedClock = reader.get(KeyNamespace.SYSTEM, ClockRecord.KEY);
        sessions.clear();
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
        }
    }

    /** @param term in which this node leads and has applied all that came before; 0 if it does not lead */
    public synchronized void updateLeadership(LongSupplier term) {
        long leaderTerm = term.getAsLong();
        if (leaderTerm == 0) {
            clock.stop();
        } else if (leaderTerm != clock.term()) {
            // Together, or sessions would be judged by times of another clock.
            synchronized (sessions) {
                clock.start(leaderTerm, storedMillis());
                sessions.renewAll();
            }
            changeListener.run();
        }
    }

    /** Whether the cluster has ever had a key with a time to live, or a session. */
    public boolean isInUse() {
        return storedClock != null;
    }

    public ClockReading reading() {
        return clock.reading();
    }

    /** A follower knows the clock only from the log, and so is up to a tick behind. */
    long nowMillis() {
        return Math.max(storedMillis(), clock.reading().millis());
    }

    long storedMillis() {
        return ClockRecord.millis(storedClock);
    }

    /** Whether this node leads, and something may end. */
    boolean needsExpiryChecks() {
        return clock.term() != 0 && (keys.mayHaveDeadlines() || sessions.size() > 0);
    }

    /** @param listener hears that {@link #needsExpiryChecks} may have become true; on the apply thread */
    void onChange(Runnable listener) {
        changeListener = listener;
    }
}
