package io.raftkv.ctl.base.journal;

import java.util.Optional;

/**
 * An operation as read from disk.
 *
 * @param operation empty if the journal is corrupt
 * @param problem a description of the corruption
 * @param pid the PID of the process that is currently running the operation
 */
public record StoredOperation(String id, Optional<Operation> operation, Optional<String> problem, Optional<Long> pid) {

    public OperationState state() {
        return operation.map(known -> known.state(pid.isPresent())).orElse(OperationState.DAMAGED);
    }

    public boolean isUnfinished() {
        return operation.isPresent() && operation.get().ended().isEmpty();
    }
}
