package io.raftkv.node;

import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.RaftEngine;
import java.util.function.LongSupplier;

/** Measures the time to apply all entries that were in the log at startup. */
final class ReplayTimer {
    private final RaftEngine engine;
    private final long lastIndexAtStart;
    private final NodeListener listener;
    private final LongSupplier nanoClock;
    private final long startNanos;

    /**
     * Starts the timer.
     *
     * @param lastIndexAtStart the log's last index when it was opened
     */
    ReplayTimer(RaftEngine engine, long lastIndexAtStart, NodeListener listener, LongSupplier nanoClock) {
        this.engine = engine;
        this.lastIndexAtStart = lastIndexAtStart;
        this.listener = listener;
        this.nanoClock = nanoClock;
        this.startNanos = nanoClock.getAsLong();
    }

    /**
     * @return true if the replay has finished and the listener was notified, or if this node is inactive and replays
     *     nothing
     */
    boolean checkFinished() {
        EngineStatus status = engine.status();
        if (status.role() == EngineRole.INACTIVE) {
            return true;
        }
        if (status.appliedIndex() < lastIndexAtStart) {
            return false;
        }
        listener.replayed(nanoClock.getAsLong() - startNanos);
        return true;
    }
}
