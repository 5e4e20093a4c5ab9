package io.raftkv.node.bootstrap;

import java.io.IOException;

/** Receives notifications while startup waits for other nodes, so that the node can report the reason to clients. */
@FunctionalInterface
public interface StartupWaitListener {
    /** A listener that does nothing. */
    StartupWaitListener NONE = (state, reason) -> {};

    /**
     * Called when the wait begins and whenever the reason may have changed.
     *
     * @throws IOException if the state cannot be reported, which aborts startup
     * @throws InterruptedException if the process is stopping
     */
    void onWaiting(StartupWaitState state, String reason) throws IOException, InterruptedException;

    /** Called before the wait begins if an operator can initialize the cluster through this node. */
    default void onInitializable(InitService service) {}
}
