package io.raftkv.ctl.base.journal;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import java.util.List;

/** A kind of procedure as commands know it: built again from a journal, and what it says when it is done. */
public interface OperationKind extends ProcedureKind {
    /** The result, made from the journal alone: the same whether the operation was interrupted or not. */
    CommandReport report(Operation done);

    /** Which of its steps hold the lease on changes to the cluster: all, unless a kind knows better. */
    default LeasePolicy lease(JsonNode parameters) {
        return LeasePolicy.ALL_STEPS;
    }

    /** @throws CtlException if the operation has gone too far to be rolled back; nothing was changed then */
    default void requireRollbackPossible(Operation operation) {}

    /**
     * Whether a failure of this step rolls the operation back at once, because nobody can have written anything since
     * it started; otherwise the operator decides.
     *
     * @param initial the operation as this process found it: what an earlier one began may have served since
     * @param step its number, from 1
     */
    default boolean rollsBackOnFailure(Operation initial, int step) {
        return false;
    }

    /** Whether nodes are down because of the operation. */
    default boolean hasStoppedNodes(Operation current) {
        return false;
    }

    /** What clients lose if the operation is rolled back now, in words. */
    default List<String> rollbackLosses(Operation operation) {
        return List.of();
    }
}
