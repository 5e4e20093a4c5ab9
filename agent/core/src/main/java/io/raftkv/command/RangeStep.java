package io.raftkv.command;

import java.util.List;

/** An element of a {@link Command.RangeTransaction}'s branch: an operation, or a nested transaction. */
public sealed interface RangeStep permits RangeOperation, Command.RangeTransaction {
    /** Returns all operations that this step may run, depth first. */
    List<RangeOperation> operations();
}
