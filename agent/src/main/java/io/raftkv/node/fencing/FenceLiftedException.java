package io.raftkv.node.fencing;

/** Signals that the node may serve again. The agent must restart for that, because a stopped Raft engine cannot resume. */
public final class FenceLiftedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    FenceLiftedException() {
        super("the members have refuted the report that fenced this node");
    }
}
