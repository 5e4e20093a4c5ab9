package io.raftkv.ctl.feature.config;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.api.node.ConfigResponse;
import io.raftkv.config.ConfigFile;
import io.raftkv.config.EffectiveSetting;
import io.raftkv.config.SettingSource;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.journal.Adoption;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Hazard;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.SetupCommand;
import io.raftkv.ctl.service.config.ConfigEdit;
import io.raftkv.ctl.service.rolling.RollingUpdatePlan;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code raftkvctl config apply}. */
@Command(
        name = "apply",
        description = {
            "Change the nodes' configuration files and perform a rolling restart.",
            "Only the specified settings are changed. Each agent validates its new file first, and"
                    + " nothing is changed if any file is invalid.",
            "A node is skipped if both its active settings and its file already have the requested values.",
            "If a node is unhealthy after its restart, its previous file is restored and the operation stops.",
            "If the command is interrupted, continue with 'raftkvctl op resume' or roll back with 'raftkvctl op"
                    + " abort'."
        },
        footer = {"raftkvctl config apply --set cache.max_size=100000", "raftkvctl config apply config.yaml --dry-run"})
final class ConfigApplyCommand extends SetupCommand {

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description = "Apply the settings in this file, except node-specific ones such as the node ID."
                    + " Other settings are not changed.")
    private Path file;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "Change a setting, for example 'cache.max_size=100000' or 'server.names=[a, b]'.")
    private List<String> set = List.of();

    @Option(names = "--unset", paramLabel = "KEY", description = "Remove this setting, so that its default applies.")
    private List<String> unset = List.of();

    @Option(names = "--node", paramLabel = "ID", description = "Change only this node (default: all members).")
    private List<String> nodes = List.of();

    @Option(
            names = "--accept-incomplete",
            description = "Succeed while a member is down if no other member needs a change.")
    private boolean acceptIncomplete;

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        ClusterStatus status = invocation.clusterProbe().collect();
        ConfigApplyOperation kind = new ConfigApplyOperation(invocation);
        Adoption adoption = kind.adoption(Optional.of(recorded -> isRequested(invocation, recorded)));
        return Change.takeOverOr(invocation, kind, adoption, () -> newChange(invocation, kind, status));
    }

    private Change newChange(Invocation invocation, ConfigApplyOperation kind, ClusterStatus status)
            throws IOException {
        List<String> selected = RollingUpdatePlan.selectNodes(invocation.output(), status, nodes);
        List<String> up =
                selected.stream().filter(id -> status.require(id).isUp()).toList();
        List<String> down = selected.stream().filter(id -> !up.contains(id)).toList();
        List<ConfigEdit> edits = edits(invocation, status, selected);
        List<String> ids = ConfigEditCheck.outdatedNodes(invocation, status, up, edits);
        if (!down.isEmpty()) {
            skipDownMembers(invocation, down, ids);
        }
        if (ids.isEmpty()) {
            return Change.none(invocation, kind.unchanged(up, down, edits));
        }
        RollingUpdatePlan rolling = RollingUpdatePlan.plan(invocation.cluster(), status, ids);

        return Change.rolling(invocation, kind, kind.validatedParameters(rolling, edits));
    }

    /** Returns whether this command line names each edit of an unfinished operation, and needs no other edit or node. */
    private boolean isRequested(Invocation invocation, ConfigApplyParameters recorded) {
        ClusterStatus status = invocation.clusterProbe().collect();
        List<String> ids = recorded.rolling().ids();
        List<String> omitted = (nodes.isEmpty() ? status.memberIds() : nodes)
                .stream().filter(id -> !ids.contains(id)).toList();
        boolean sameNodes = (nodes.isEmpty() || nodes.containsAll(ids))
                && ConfigEditCheck.outdatedNodes(invocation, status, omitted, recorded.edits())
                        .isEmpty();
        try {
            List<ConfigEdit> needed = edits(invocation, status, ids);
            List<ConfigEdit> named = new ArrayList<>(needed);
            if (file != null) {
                fileSettings()
                        .forEach(setting -> named.add(
                                new ConfigEdit(setting.key(), setting.value().orElse(""))));
            }
            recorded.edits().forEach(edit -> validateEdit(edit, ids));
            return sameNodes
                    && named.containsAll(recorded.edits())
                    && recorded.edits().containsAll(needed);
        } catch (IOException e) {
            throw new CtlException(CtlException.exitCodeOf(e), ErrorMessages.of(e), null, e);
        }
    }

    /** Refuses a change, because a member that is down would return with other settings than the rest. */
    private void skipDownMembers(Invocation invocation, List<String> down, List<String> outdated) {
        String problem = "cannot check or change the settings of members that are down: " + String.join(", ", down);
        String remedy = "raftkvctl doctor shows how to bring a node back or replace it";
        if (!outdated.isEmpty()) {
            throw new CtlException(
                    ExitCode.REFUSED,
                    "the settings differ, and this command " + problem,
                    remedy
                            + command(
                                    "\nor, if the change cannot wait for a member: raftkvctl remove %s; then repeat this command",
                                    down.get(0))) {
                @Override
                public String code() {
                    return "MEMBER_DOWN";
                }
            };
        }
        if (!acceptIncomplete) {
            throw Hazard.INCOMPLETE.refusal(problem, remedy);
        }
        invocation.warn(problem);
    }

    private List<ConfigEdit> edits(Invocation invocation, ClusterStatus status, List<String> ids) throws IOException {
        List<ConfigEdit> edits = new ArrayList<>();
        if (file != null) {
            edits.addAll(editsFromFile(invocation, status, ids));
        }
        set.forEach(pair -> edits.add(ConfigEdit.parse(pair)));
        unset.forEach(key -> edits.add(new ConfigEdit(key.strip(), null)));
        if (edits.isEmpty() && file == null) {
            throw CtlException.usage("no changes were specified", "--set KEY=VALUE, --unset KEY, or a FILE");
        }
        edits.forEach(edit -> validateEdit(edit, ids));
        boolean enablesAuth = edits.stream()
                .anyMatch(edit -> edit.key().equals("auth.enabled")
                        && edit.value() != null
                        && List.of("true", "yes", "on")
                                .contains(edit.value().strip().toLowerCase(Locale.ROOT)));
        if (enablesAuth && !invocation.hasToken()) {
            throw CtlException.refused(
                    "with auth.enabled, every request needs a token, and this context has none: you"
                            + " and your clients would be locked out",
                    "use raftkvctl access enable instead; add --plain for authentication without TLS");
        }
        return edits;
    }

    private static void validateEdit(ConfigEdit edit, List<String> ids) {
        edit.requireSettable();
        if (edit.isPerNode() && ids.size() > 1) {
            throw CtlException.usage(
                    edit.key() + " is node-specific: " + ids.size() + " nodes cannot share one value", "--node ID");
        }
    }

    /** Returns the settings that the file sets, except those that are node-specific. */
    private List<EffectiveSetting> fileSettings() throws IOException {
        return ConfigCommand.readValid(file).settings().stream()
                .filter(setting -> setting.source() == SettingSource.FILE && !setting.perNode())
                .toList();
    }

    /** Returns an edit for each setting in the file that differs on at least one running node. */
    private List<ConfigEdit> editsFromFile(Invocation invocation, ClusterStatus status, List<String> ids)
            throws IOException {
        List<ConfigResponse> running = status.nodes().stream()
                .filter(node -> ids.contains(node.id()) && node.isUp())
                .map(NodeStatus::http)
                .map(http -> invocation.client().at(http).config())
                .toList();
        List<ConfigEdit> edits = new ArrayList<>();
        for (EffectiveSetting setting : fileSettings()) {

            String wanted = setting.value().orElse("");
            boolean differs = running.stream()
                    .flatMap(config -> config.settings().stream())
                    .anyMatch(each -> each.key().equals(setting.key()) && !Objects.equals(each.value(), wanted));
            if (differs && ConfigFile.isSecret(setting.key())) {
                throw CtlException.refused(
                        setting.key() + " in " + file
                                + " differs from the nodes' secret, which this command cannot change",
                        "remove it from the file; to change the secret: raftkvctl access rotate");
            }
            if (differs) {
                edits.add(new ConfigEdit(setting.key(), wanted));
            }
        }
        return edits;
    }
}
