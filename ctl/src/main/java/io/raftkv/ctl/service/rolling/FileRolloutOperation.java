package io.raftkv.ctl.service.rolling;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.ctl.base.cluster.Cluster;
import io.raftkv.ctl.base.journal.LeasePolicy;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperationKind;
import io.raftkv.ctl.base.journal.Procedure;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.output.CommandReport;
import java.util.ArrayList;
import java.util.List;

/**
 * An operation that edits one file on each node and restarts the nodes one at a time. New and resumed operations build
 * their procedure from the same journaled parameters, so their steps always match.
 *
 * @param <P> the record that is stored in the journal as JSON
 */
public abstract class FileRolloutOperation<P extends RolloutParameters> implements OperationKind {
    private final String name;
    private final Class<P> parametersType;
    private final Cluster cluster;

    protected FileRolloutOperation(String name, Class<P> parametersType, Cluster cluster) {
        this.name = name;
        this.parametersType = parametersType;
        this.cluster = cluster;
    }

    protected abstract String title(P parameters);

    /** Returns the edit that is applied to each node's file while the node is stopped. */
    protected abstract NodeUpdate edit(P parameters);

    /** Returns the report for a completed rollout. */
    protected abstract CommandReport result(P parameters);

    /** Returns the steps that run before the first node is restarted. */
    protected List<Step> preparation(P parameters) {
        return List.of();
    }

    /** Returns the consequences that the plan lists, given the consequences of the rolling restart. */
    protected List<String> consequences(P parameters, List<String> restartConsequences) {
        return restartConsequences;
    }

    protected final Procedure procedure(P parameters) {
        RollingUpdatePlan rolling = parameters.rolling();
        NodeUpdate edit = edit(parameters);
        List<Step> steps = new ArrayList<>(preparation(parameters));
        steps.addAll(rolling.steps(cluster, edit));
        return Procedure.ofContext(
                name,
                title(parameters),
                rolling.cluster(),
                rolling.clusterId(),
                parameters,
                steps,
                consequences(parameters, rolling.consequences(edit)));
    }

    @Override
    public final String name() {
        return name;
    }

    @Override
    public final Procedure rebuild(Operation operation) {
        return procedure(operation.parameters(parametersType));
    }

    @Override
    public final LeasePolicy lease(JsonNode parameters) {
        return Procedure.readParameters(parameters, parametersType).rolling().lease();
    }

    @Override
    public final CommandReport report(Operation done) {
        return result(done.parameters(parametersType));
    }
}
