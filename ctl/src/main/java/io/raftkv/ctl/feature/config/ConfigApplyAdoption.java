package io.raftkv.ctl.feature.config;

import io.raftkv.config.ConfigFile;
import io.raftkv.ctl.base.cluster.Cluster;
import io.raftkv.ctl.base.cluster.RecordCheck;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.journal.Adoption;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.remedy.Remedy;
import io.raftkv.ctl.service.config.ConfigEdit;
import io.raftkv.ctl.service.rolling.NodeFile;
import io.raftkv.ctl.service.rolling.RollingUpdatePlan;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Takes over another administrator's {@code config apply}. The command line must name the same edits, except for a
 * rollback, which only puts the saved files back.
 *
 * @param configFile locates a node's configuration file
 * @param isRequested tests whether the repeated command asks for a change; empty for {@code op resume} and {@code op abort}
 */
record ConfigApplyAdoption(
        Context context,
        Cluster cluster,
        Function<NodeEntry, String> configFile,
        Optional<Predicate<ConfigApplyParameters>> isRequested)
        implements Adoption {
    @Override
    public Optional<Remedy> missingInput(Operation recorded) {
        return isRequested.isPresent() || recorded.aborting()
                ? Optional.empty()
                : Adoption.repeat(command(recorded.parameters(ConfigApplyParameters.class)), recorded);
    }

    private String command(ConfigApplyParameters change) {
        StringBuilder command = new StringBuilder("config apply");
        for (ConfigEdit edit : change.edits()) {
            String key = Adoption.argument(edit.key(), "KEY");
            String value = ConfigFile.isSecret(edit.key()) ? "VALUE" : Adoption.argument(edit.value(), "VALUE");
            command.append(edit.value() == null ? " --unset " + key : " --set " + key + "=" + value);
        }
        List<String> ids = change.rolling().ids();
        if (!context.nodes().stream().allMatch(node -> ids.contains(node.id()))) {
            ids.forEach(id -> command.append(" --node ").append(Adoption.argument(id, "ID")));
        }
        return command.toString();
    }

    @Override
    public ConfigApplyParameters parameters(Operation recorded) {
        ConfigApplyParameters change = recorded.parameters(ConfigApplyParameters.class);
        RecordCheck check = new RecordCheck(recorded, context);
        RollingUpdatePlan rolling = change.rolling().adopt(check, cluster.status());
        check.require(change.files().stream().map(NodeFile::node).toList().equals(rolling.ids()), "the nodes");
        change.files()
                .forEach(file -> check.require(
                        configFile.apply(check.entry(file.node())).equals(file.path()), "the file " + file.path()));
        if (recorded.aborting()) {
            return new ConfigApplyParameters(rolling, List.of(), change.files());
        }
        check.require(
                isRequested.orElseThrow().test(change), change.describe() + " on " + String.join(", ", rolling.ids()));
        return new ConfigApplyParameters(rolling, change.edits(), change.files());
    }
}
