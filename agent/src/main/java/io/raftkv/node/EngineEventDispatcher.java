package io.raftkv.node;

import io.raftkv.command.KeyNamespace;
import io.raftkv.node.cluster.SystemRecordCache;
import io.raftkv.node.watch.WatchHub;
import io.raftkv.raft.EngineListener;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.statemachine.ApplyResult;
import io.raftkv.statemachine.KeySpaceReader;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * Passes on what the engine reports. It exists before the engine, which may apply entries and lead before its start has
 * returned; what depends on the engine subscribes afterwards and is told the present state of leadership then.
 */
public final class EngineEventDispatcher implements EngineListener {
    private final KeySpaceReader state;
    private final ReadCache cache;
    private final List<SystemRecordCache> records;
    private final Optional<WatchHub> watches;
    private final NodeListener listener;
    private final Consumer<Throwable> fatal;
    private final CopyOnWriteArrayList<Consumer<Boolean>> leadershipListeners = new CopyOnWriteArrayList<>();
    /** 0 while this node does not lead. */
    private volatile long leaderTerm;

    private volatile long revision;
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
        this.revision = state.header().revision();
    }

    /** Up to which the records have followed the state. That of the state itself is ahead of them for a moment. */
    long revision() {
        return revision;
    }

    /**
     * Whether this node leads and has applied everything of earlier terms.
     *
     * @param term that the engine is in: what is heard here comes behind all that is still to be applied, and may be of
     *     an earlier leadership
     */
    boolean leadsIn(long term) {
        return leaderTerm == term;
    }

    /** The term in which this node was last told that it leads; 0 if it was told otherwise since. */
    long leadingTerm() {
        return leaderTerm;
    }

    /** Hears {@code true} when leadership was gained and {@code false} when it was lost; and once now. */
    void onLeadership(Consumer<Boolean> listener) {
        leadershipListeners.add(listener);
        listener.accept(leaderTerm > 0);
    }

    /** Hears from now on when this node has begun to lead, or to follow. */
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
            } else {
                records.forEach(subscriber -> subscriber.onApplied(key.key(), value));
            }
        });
        revision = run.header().revision();
        // Last: who is woken reads the new value, and a token that these entries revoked sees nothing of them.
        watches.ifPresent(present -> present.onApplied(run.trail(), run.header()));
    }

    @Override
    public void appended(long lastIndex) {
        watches.ifPresent(present -> present.onAppended(lastIndex));
    }

    @Override
    public void stateReplaced(SnapshotManifest snapshot) {
        cache.invalidateAll();
        records.forEach(subscriber -> subscriber.load(state));
        revision = state.header().revision();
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
