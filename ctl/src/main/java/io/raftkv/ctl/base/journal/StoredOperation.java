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
        if (operation.isEmpty()) {
            return OperationState.DAMAGED;
        }
        Operation known = operation.get();
        if (known.ended().isPresent()) {
            return switch (known.ended().get().as()) {
                case DONE -> OperationState.DONE;
                case ABORTED -> OperationState.ABORTED;
                case FAILED -> OperationState.FAILED;
            };
        }
        if (pid.isPresent()) {
            return OperationState.RUNNING;
        }
        return known.aborting() ? OperationState.HALF_ABORTED : OperationState.INTERRUPTED;
    }

    public boolean isUnfinished() {
        return operation.isPresent() && operation.get().ended().isEmpty();
    }
}
