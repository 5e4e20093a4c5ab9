package io.raftkv.raft;

/** Signals that a membership change failed. Check the configuration to determine whether it took effect. */
public final class MembershipChangeException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public MembershipChangeException(String message) {
        super(message);
    }
}
