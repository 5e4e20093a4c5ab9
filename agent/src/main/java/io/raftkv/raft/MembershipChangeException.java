package io.raftkv.raft;

/** A change of the configuration failed. Look at the configuration to see whether it took effect. */
public final class MembershipChangeException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public MembershipChangeException(String message) {
        super(message);
    }
}
