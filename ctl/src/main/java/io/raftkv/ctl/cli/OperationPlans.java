package io.raftkv.ctl.cli;

import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperationKind;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.journal.Procedure;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.StepState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Builds the plans for continuing an unfinished operation. */
public final class OperationPlans {
    private OperationPlans() {}

    /** Lists the steps from the first one whose postcondition does not hold. */
    public static Plan resume(OperationKind<?> kind, Operation operation) throws IOException {
        Procedure procedure = kind.rebuild(operation);
        List<Step> remainingSteps = new ArrayList<>();
        for (Step step : procedure.steps()) {
            if (!remainingSteps.isEmpty() || !step.isComplete()) {
                remainingSteps.add(step);
            }
        }
        return Plan.of("Resume " + operation.id() + ": " + procedure.title(), remainingSteps, procedure.consequences());
    }

    /** @throws CtlException if the operation has progressed too far for a rollback */
    public static Plan checkedRollback(OperationKind<?> kind, Operation operation) {
        kind.requireRollbackPossible(operation);
        return rollback(kind, operation);
    }

    public static Plan rollback(OperationKind<?> kind, Operation operation) {
        List<StepState> done =
                operation.steps().stream().filter(StepState::isToBeUndone).toList();
        Plan plan = new Plan("Abort " + label(operation), List.of(), kind.rollbackLosses(operation));
        for (int i = done.size() - 1; i >= 0; i--) {
            StepState step = done.get(i);
            plan = plan.withLastStep("roll back: " + step.name(), "roll back: " + step.description());
        }
        return plan;
    }

    public static Plan abandonment(Operation operation) {
        List<String> retainedSteps = operation.steps().stream()
                .filter(StepState::isToBeUndone)
                .map(step -> "not rolled back: " + step.description())
                .toList();
        return new Plan("Abandon " + label(operation), List.of("mark the operation as failed"), retainedSteps);
    }

    private static String label(Operation operation) {
        return operation.id() + ": " + operation.begun().title();
    }
}
