package io.raftkv.ctl.feature.config;

import io.raftkv.api.node.ConfigResponse;
import io.raftkv.ctl.base.cluster.ConnectedCluster;
import io.raftkv.ctl.base.journal.Adoption;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.config.ConfigEdit;
import io.raftkv.ctl.service.config.NodeStartupConfig;
import io.raftkv.ctl.service.rolling.NodeFile;
import io.raftkv.ctl.service.rolling.NodeFileEdit;
import io.raftkv.ctl.service.rolling.NodeUpdate;
import io.raftkv.ctl.service.rolling.RollingOperation;
import io.raftkv.ctl.service.rolling.RollingUpdatePlan;
import io.raftkv.ctl.service.rolling.RollingUpdateTarget;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The {@code config apply} operation, which changes the same settings in several nodes' configuration files, one node
 * at a time.
 */
public final class ConfigApplyOperation extends RollingOperation<ConfigApplyParameters> {
    private final Invocation invocation;

    public ConfigApplyOperation(Invocation invocation) {
        super("config", ConfigApplyParameters.class, invocation.cluster());
        this.invocation = invocation;
    }

    private record Applied(String cluster, List<String> nodes, List<String> unchecked, List<ConfigEdit> changes) {}

    /**
     * Returns the parameters after each node's own agent has validated the edited file.
     *
     * @throws CtlException if any agent would not start with its edited file, in which case nothing is changed
     */
    ConfigApplyParameters validatedParameters(RollingUpdatePlan rolling, List<ConfigEdit> edits) {
        ConnectedCluster cluster = invocation.cluster();
        List<NodeFile> files = new ArrayList<>();
        for (String node : rolling.ids()) {
            ConfigResponse running =
                    cluster.client().at(cluster.entry(node).http()).config();
            files.add(NodeFile.ofConfiguration(cluster, node, running.file()));
        }
        ConfigApplyParameters parameters = new ConfigApplyParameters(rolling, edits, files);
        new ConfigFiles(parameters).requireValid(rolling.ids());
        return parameters;
    }

    @Override
    public Optional<Adoption> adoption() {
        return Optional.of(adoption(Optional.empty()));
    }

    Adoption adoption(Optional<Predicate<ConfigApplyParameters>> isRequested) {
        return new ConfigApplyAdoption(
                invocation.context(),
                invocation.cluster(),
                node -> NodeStartupConfig.of(invocation.cluster(), node).file(),
                isRequested);
    }

    @Override
    public List<String> recordingNodes(ConfigApplyParameters parameters) {
        return parameters.rolling().recordingNodes();
    }

    @Override
    protected String title(ConfigApplyParameters parameters) {
        RollingUpdatePlan rolling = parameters.rolling();
        return "Change the configuration of " + String.join(", ", rolling.ids()) + " of " + rolling.cluster();
    }

    @Override
    protected NodeUpdate edit(ConfigApplyParameters parameters) {
        return new ConfigFiles(parameters);
    }

    @Override
    protected List<String> consequences(ConfigApplyParameters parameters, List<String> restartConsequences) {
        List<String> consequences = new ArrayList<>(
                parameters.edits().stream().map(ConfigEdit::describe).toList());
        consequences.addAll(restartConsequences);
        consequences.add("each node's previous file is kept next to the new file: "
                + parameters.files().get(0).path() + NodeFileEdit.ORIGINAL_SUFFIX);
        return consequences;
    }

    @Override
    public CommandReport report(Operation done) {
        ConfigApplyParameters parameters = parameters(done);
        RollingUpdatePlan rolling = parameters.rolling();
        return CommandReport.of(
                        "ConfigApplied", new Applied(rolling.cluster(), rolling.ids(), List.of(), parameters.edits()))
                .line(String.join(", ", rolling.ids()), " of ", rolling.cluster(), " run with: ", parameters.describe())
                .names(rolling.ids());
    }

    CommandReport unchanged(List<String> nodes, List<String> unchecked, List<ConfigEdit> edits) {
        return CommandReport.of(
                        "ConfigApplied", new Applied(invocation.context().name(), nodes, unchecked, edits))
                .line("there is nothing to change")
                .names(nodes);
    }

    /** Applies the same edits to every node's configuration file. */
    private final class ConfigFiles extends NodeFileEdit {
        private final ConfigApplyParameters parameters;

        ConfigFiles(ConfigApplyParameters parameters) {
            super(invocation.cluster(), parameters.files());
            this.parameters = parameters;
        }

        @Override
        public String stepName(RollingUpdateTarget node) {
            return "change its configuration";
        }

        @Override
        public String description(RollingUpdateTarget node) {
            return "update the configuration and restart";
        }

        @Override
        protected String rewrite(NodeFile file, String text) {
            return ConfigEdit.apply(file.node() + ": " + file.path(), text, parameters.edits());
        }
    }
}
