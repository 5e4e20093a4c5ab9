package io.raftkv.raft;

/** Signals that a proposal was rejected and definitely had no effect. */
public final class ProposalRejectedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ProposalRejectionReason reason;

    public ProposalRejectedException(ProposalRejectionReason reason, String message) {
        super(message);
        this.reason = reason;
    }

    public ProposalRejectionReason reason() {
        return reason;
    }
}
