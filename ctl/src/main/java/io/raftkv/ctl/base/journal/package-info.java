/**
 * Supports multi-step commands that can be resumed or rolled back after their process exits.
 *
 * <p>A {@link io.raftkv.ctl.base.journal.Procedure} is a list of {@link io.raftkv.ctl.base.journal.Step}s, each with a
 * precondition, an action, a postcondition and an undo. The same object is shown as the plan and then executed.
 * {@link io.raftkv.ctl.base.journal.OperationExecutor} executes it or rolls it back, and writes a journal
 * ({@code agent/docs/formats/operation.md}) to the user's {@link io.raftkv.ctl.base.journal.OperationStore}. After an
 * interruption, an {@link io.raftkv.ctl.base.journal.OperationKind} rebuilds the same steps from the journaled
 * parameters.
 *
 * <p>Invariants: a record is fsynced before the action that it announces. A step whose postcondition holds is skipped.
 * Steps that may have taken effect are undone in reverse order. Only one process runs an operation at a time. Once an
 * abort has begun, only rollback is possible. The files are readable only by their owner and contain no secrets.
 *
 * <p>This package is single-threaded. It depends on {@code io.raftkv.disk}, {@code host} and {@code output}, but not on
 * any specific procedure.
 */
package io.raftkv.ctl.base.journal;
