package io.raftkv.ctl.testing;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.ctl.base.journal.Adoption;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperationKind;
import io.raftkv.ctl.base.journal.Procedure;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.cli.Invocation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** An operation type whose steps act on a simulated cluster instead of the invocation's cluster. */
public final class SimulatedKind extends OperationKind<JsonNode> {
    private final Invocation invocation;
    private final Function<Operation, List<Step>> steps;
    private final Optional<Adoption> adoption;

    public SimulatedKind(Invocation invocation, Function<Operation, List<Step>> steps, Optional<Adoption> adoption) {
        super("simulated", JsonNode.class);
        this.invocation = invocation;
        this.steps = steps;
        this.adoption = adoption;
    }

    @Override
    public Optional<Adoption> adoption() {
        return adoption;
    }

    @Override
    public Procedure rebuild(Operation operation) {
        return Procedure.ofContext(
                name(),
                "Change the cluster",
                invocation.context().name(),
                SimulatedCluster.ID,
                operation.begun().parameters(),
                steps.apply(operation),
                List.of());
    }

    @Override
    public CommandReport report(Operation done) {
        return CommandReport.of("Changed", Map.of());
    }
}
