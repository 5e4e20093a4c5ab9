package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.util.RepeatedTimer;

/**
 * Controls the engine's election timer. The engine does not start the timer on a node that starts as a nonvoter, even
 * after promotion, so that node would never start an election if the leader died. A joining node therefore starts the
 * timer at its first contact. This is harmless: a nonvoter checks the configuration before starting an election, and a
 * leader ignores the timer.
 */
final class ElectionTimer {
    private ElectionTimer() {}

    /** Starts the timer unless it is already running. */
    static void start(NodeImpl node) {
        of(node).start();
    }

    /** Restarts the full timeout, if the timer is running. */
    static void reset(NodeImpl node) {
        of(node).reset();
    }

    /**
     * Runs the timeout handler immediately, which requests pre-votes if the leader is no longer considered valid. The
     * timer's {@code runOnceNow} would hold the timer's lock, violating the lock order (see {@link EngineInternals})
     * and deadlocking with a concurrent vote request.
     */
    static void fireNow(NodeImpl node) {
        reset(node);
        EngineInternals.call(node, "handleElectionTimeout");
    }

    private static RepeatedTimer of(NodeImpl node) {
        return EngineInternals.field(node, "electionTimer", RepeatedTimer.class);
    }
}
