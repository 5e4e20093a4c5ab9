package io.raftkv.ctl.service.rolling;

import io.raftkv.ctl.base.cluster.Cluster;
import io.raftkv.ctl.base.journal.LeasePolicy;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperationKind;
import io.raftkv.ctl.base.journal.Procedure;
import io.raftkv.ctl.base.journal.Step;
import java.util.ArrayList;
import java.util.List;

/**
 * An operation that restarts nodes one at a time, and may change each node while it is stopped. New and resumed operations
 * build their procedure from the same journaled parameters, so their steps always match.
 */
public abstract class RollingOperation<P extends RolloutParameters> extends OperationKind<P> {
    private final Cluster cluster;

    protected RollingOperation(String name, Class<P> parametersType, Cluster cluster) {
        super(name, parametersType);
        this.cluster = cluster;
    }

    protected abstract String title(P parameters);

    /** Returns the change that is applied to each node while the node is stopped. */
    protected abstract NodeUpdate edit(P parameters);

    /** Returns the steps that run before the first node is restarted. */
    protected List<Step> preparation(P parameters) {
        return List.of();
    }

    /** Returns the consequences that the plan lists, given the consequences of the rolling restart. */
    protected List<String> consequences(P parameters, List<String> restartConsequences) {
        return restartConsequences;
    }

    public final Procedure procedure(P parameters) {
        RollingUpdatePlan rolling = parameters.rolling();
        NodeUpdate edit = edit(parameters);
        List<Step> steps = new ArrayList<>(preparation(parameters));
        steps.addAll(rolling.steps(cluster, edit));
        return Procedure.ofContext(
                name(),
                title(parameters),
                rolling.cluster(),
                rolling.clusterId(),
                parameters,
                steps,
                consequences(parameters, rolling.consequences(edit)));
    }

    @Override
    public final Procedure rebuild(Operation operation) {
        return procedure(parameters(operation));
    }

    @Override
    public final LeasePolicy lease(P parameters) {
        return parameters.rolling().lease();
    }
}
