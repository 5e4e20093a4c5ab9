package io.raftkv.ctl.base.journal;

/**
 * An operation on a cluster, as far as this machine knows it from its own journal or from the shared record.
 *
 * @param local whether the information is from this user's journal. Otherwise, it is untrusted; see
 *     {@link Adoption#argument}.
 */
public record KnownOperation(Operation operation, OperationState state, boolean local) {
    public String id() {
        return operation.id();
    }

    public boolean isUnfinished() {
        return operation.ended().isEmpty();
    }

    /** Returns whether the operation is unfinished, and no process is known to be running it. */
    public boolean isInterrupted() {
        return isUnfinished() && state != OperationState.RUNNING;
    }
}
