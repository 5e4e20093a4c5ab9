package io.raftkv.node;

import io.raftkv.command.KeyNamespace;
import io.raftkv.command.LogPosition;
import io.raftkv.command.StateHeader;
import io.raftkv.node.cluster.SystemRecordCache;
import io.raftkv.node.revision.HistoryLoss;
import io.raftkv.node.watch.WatchHub;
import io.raftkv.raft.EngineListener;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.statemachine.ApplyResult;
import io.raftkv.statemachine.ChangeRecord;
import io.raftkv.statemachine.KeySpaceReader;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * Dispatches Raft engine events to the node's components. It is created before the engine, which may apply entries and
 * become leader before its start method returns. Components that depend on the engine subscribe later and immediately
 * receive the current leadership state.
 */
public final class EngineEventDispatcher implements EngineListener {
    private final KeySpaceReader state;
    private final ReadCache cache;
    private final List<SystemRecordCache> records;
    private final Optional<WatchHub> watches;
    private final NodeListener listener;
    private final Consumer<Throwable> fatal;
    private final CopyOnWriteArrayList<Consumer<Boolean>> leadershipListeners = new CopyOnWriteArrayList<>();
    /** 0 while this node is not the leader. */
    private volatile long leaderTerm;

    /** The header of the state that the system records reflect. The state itself may briefly be ahead. */
    private volatile StateHeader reflected;

    private volatile Runnable newLeaderListener = () -> {};

    EngineEventDispatcher(
            KeySpaceReader state,
            ReadCache cache,
            List<SystemRecordCache> records,
            Optional<WatchHub> watches,
            NodeListener listener,
            Consumer<Throwable> fatal) {
        this.state = state;
        this.cache = cache;
        this.records = List.copyOf(records);
        this.watches = watches;
        this.listener = listener;
        this.fatal = fatal;
        this.reflected = state.header();
        cache.reflects(reflected.revision());
    }

    /** Returns the revision that the system records reflect. */
    long revision() {
        return reflected.revision();
    }

    /** Returns the last log entry that the system records reflect. */
    LogPosition applied() {
        return reflected.applied();
    }

    /**
     * Returns whether this node is the leader and has applied all entries from earlier terms.
     *
     * @param term the engine's current term. Events queue behind unapplied entries, so the last event may be from an
     *     earlier term.
     */
    boolean leadsIn(long term) {
        return leaderTerm == term;
    }

    /** Returns the term in which this node last gained leadership, or 0 if it has since lost it. */
    long leadingTerm() {
        return leaderTerm;
    }

    /**
     * Registers a listener that receives {@code true} on gaining leadership and {@code false} on losing it. It is also
     * called immediately with the current state.
     */
    void onLeadership(Consumer<Boolean> listener) {
        leadershipListeners.add(listener);
        listener.accept(leaderTerm > 0);
    }

    /** Sets the listener that runs when this node becomes leader or starts following a leader. */
    void onNewLeader(Runnable listener) {
        newLeaderListener = listener;
    }

    @Override
    public void leaderFound() {
        newLeaderListener.run();
    }

    @Override
    public void applied(ApplyResult run) {
        run.changes().forEach((key, value) -> {
            if (key.space() == KeyNamespace.DATA) {
                cache.applied(key.key(), value);
            } else if (!ChangeRecord.isHistoryKey(key.key())) {
                records.forEach(subscriber -> subscriber.onApplied(key.key(), value));
            }
        });
        reflected = run.header();
        cache.reflects(reflected.revision());
        // Only the leader reports a loss, because other nodes may be replaying old entries.
        if (leaderTerm > 0) {
            run.historyLosses().forEach(cause -> listener.historyLost(new HistoryLoss(cause)));
        }
        // Notify watches last, so that woken readers see the new value and a token that these entries revoked sees none
        // of them.
        watches.ifPresent(present -> present.onApplied(run.appliedChanges(), run.header()));
    }

    @Override
    public boolean hasWatchers() {
        return watches.isPresent() && watches.get().hasWatchers();
    }

    @Override
    public void stateReplaced(SnapshotManifest snapshot) {
        cache.invalidateAll();
        records.forEach(subscriber -> subscriber.load(state));
        reflected = state.header();
        cache.reflects(reflected.revision());
        watches.ifPresent(present -> present.onStateReplaced(state.header()));
        listener.snapshotInstalled();
    }

    @Override
    public void leadershipGained(long term) {
        leaderTerm = term;
        listener.leadershipChanged(true, term);
        leadershipListeners.forEach(listener -> listener.accept(true));
        newLeaderListener.run();
    }

    @Override
    public void leadershipLost(long term) {
        leaderTerm = 0;
        listener.leadershipChanged(false, term);
        leadershipListeners.forEach(listener -> listener.accept(false));
    }

    @Override
    public void fatal(Throwable cause) {
        fatal.accept(cause);
    }
}
