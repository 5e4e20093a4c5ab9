package io.raftkv.ctl.feature.etcd;

import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OperationRunner;
import io.raftkv.ctl.service.config.ConfigEdit;
import io.raftkv.ctl.service.rolling.NodeFile;
import io.raftkv.ctl.service.rolling.NodeFileEdit;
import io.raftkv.ctl.service.rolling.RollingOperation;
import io.raftkv.ctl.service.rolling.RollingUpdatePlan;
import io.raftkv.ctl.service.rolling.RollingUpdateTarget;
import io.raftkv.ctl.service.rolling.RolloutParameters;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The rolling restart of {@code etcd enable}. Unlike {@code config apply}, it has separate edits for each node. */
public final class EtcdPortOperation extends RollingOperation<EtcdPortOperation.Parameters> {
    private final Invocation invocation;

    public EtcdPortOperation(Invocation invocation) {
        super("etcd", Parameters.class, invocation.cluster());
        this.invocation = invocation;
    }

    /** The operation's parameters, as stored in the journal. The edits are keyed by node ID. */
    record Parameters(RollingUpdatePlan rolling, Map<String, List<ConfigEdit>> edits, List<NodeFile> files)
            implements RolloutParameters {}

    private record Configured(String cluster, List<String> nodes) {}

    Parameters parameters(ClusterStatus status, List<EtcdNodeSetup> nodes) {
        Map<String, List<ConfigEdit>> edits = new TreeMap<>();
        nodes.forEach(node -> edits.put(node.id(), node.edits()));
        RollingUpdatePlan rolling = RollingUpdatePlan.plan(invocation.cluster(), status, List.copyOf(edits.keySet()));
        return new Parameters(
                rolling,
                edits,
                nodes.stream()
                        .map(node -> NodeFile.ofConfiguration(
                                invocation.cluster(), node.id(), node.config().file()))
                        .toList());
    }

    Plan plan(Parameters parameters) {
        return Plan.of(procedure(parameters));
    }

    /** Restarts the nodes after each agent has validated its edited file. The client CA must already be installed. */
    void execute(Parameters parameters) throws IOException {
        edit(parameters).requireValid(parameters.rolling().ids());
        new OperationRunner(invocation).execute(this, procedure(parameters));
    }

    @Override
    protected String title(Parameters parameters) {
        return "Configure the etcd port of " + parameters.rolling().cluster();
    }

    @Override
    protected NodeFileEdit edit(Parameters parameters) {
        return new NodeFileEdit(invocation.cluster(), parameters.files()) {
            @Override
            public String stepName(RollingUpdateTarget node) {
                return "configure the etcd port";
            }

            @Override
            public String description(RollingUpdateTarget node) {
                return parameters.edits().get(node.id()).stream()
                        .map(ConfigEdit::describe)
                        .collect(Collectors.joining(", ", "", " and restart"));
            }

            @Override
            protected String rewrite(NodeFile file, String text) {
                return ConfigEdit.apply(
                        file.node() + ": " + file.path(),
                        text,
                        parameters.edits().get(file.node()));
            }
        };
    }

    /** Only {@code op resume} prints this report, and it does not enable the revision history. */
    @Override
    public CommandReport report(Operation done) {
        Parameters parameters = parameters(done);
        RollingUpdatePlan rolling = parameters.rolling();
        return CommandReport.of("EtcdPortConfigured", new Configured(rolling.cluster(), rolling.ids()))
                .line("the etcd port is configured; to finish, repeat raftkvctl etcd enable with the same options")
                .names(rolling.ids());
    }
}
