package io.raftkv.node.bootstrap;

import java.io.IOException;

/** Is told when a start waits for other nodes, and for what, so that this node can say so to anybody who asks. */
@FunctionalInterface
public interface StartupWaitListener {
    /** Tells nobody. */
    StartupWaitListener NONE = (state, reason) -> {};

    /**
     * Called at the beginning and again whenever the reason may have changed.
     *
     * @throws IOException if it cannot be told, which ends the start
     * @throws InterruptedException if the process is to end
     */
    void onWaiting(StartupWaitState state, String reason) throws IOException, InterruptedException;
}
