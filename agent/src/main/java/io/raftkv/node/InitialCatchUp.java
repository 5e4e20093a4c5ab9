package io.raftkv.node;

import io.raftkv.raft.RaftEngine;
import java.util.concurrent.CompletableFuture;

/**
 * Detects when a node has applied everything that was committed before it started. Only a ReadIndex round shows this:
 * the node's own commit index starts at its snapshot, and a lag of a few entries can take seconds to apply.
 */
final class InitialCatchUp {
    private final RaftEngine engine;
    private CompletableFuture<Long> round;
    private volatile boolean finished;

    InitialCatchUp(RaftEngine engine) {
        this.engine = engine;
    }

    /** Evaluates the current round, and starts another if it has failed. Calls must not be concurrent. */
    boolean checkFinished() {
        if ((round == null || round.isCompletedExceptionally())
                && engine.status().leader().isPresent()) {
            round = engine.readIndex();
        }
        finished = round != null && round.isDone() && !round.isCompletedExceptionally();
        return finished;
    }

    boolean isFinished() {
        return finished;
    }
}
