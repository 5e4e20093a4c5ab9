package io.raftkv.raft;

/** The proposal was not made: it certainly has no effect. */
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
