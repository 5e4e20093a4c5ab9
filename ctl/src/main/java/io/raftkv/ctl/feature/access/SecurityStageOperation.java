package io.raftkv.ctl.feature.access;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.cluster.Timeouts;
import io.raftkv.ctl.base.cluster.UnmetCondition;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.WaitStep;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OperationRunner;
import io.raftkv.ctl.service.config.ConfigEdit;
import io.raftkv.ctl.service.credentials.DesiredTlsSettings;
import io.raftkv.ctl.service.credentials.SecurityMode;
import io.raftkv.ctl.service.credentials.SecurityStage;
import io.raftkv.ctl.service.rolling.NodeFile;
import io.raftkv.ctl.service.rolling.NodeFileEdit;
import io.raftkv.ctl.service.rolling.NodeUpdate;
import io.raftkv.ctl.service.rolling.RollingOperation;
import io.raftkv.ctl.service.rolling.RollingUpdatePlan;
import io.raftkv.ctl.service.rolling.RollingUpdateTarget;
import io.raftkv.ctl.service.rolling.RolloutParameters;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Runs one {@link AccessMigrationPhase} of {@code access enable} or {@code access disable} as an operation. Nodes restart one
 * at a time, so the cluster stays available.
 */
public final class SecurityStageOperation extends RollingOperation<SecurityStageOperation.Parameters> {
    private final Invocation invocation;

    public SecurityStageOperation(Invocation invocation) {
        super("access", Parameters.class, invocation.cluster());
        this.invocation = invocation;
    }

    /** The parameters stored in the operation journal. */
    record Parameters(
            AccessMigrationPhase round,
            CredentialInstallPlan outfit,
            RollingUpdatePlan rolling,
            List<NodeFile> files,
            Map<String, NodeTransition> moves)
            implements RolloutParameters {}

    private record NodeTransition(List<ConfigEdit> edits, SecurityMode to) {}

    private record Done(String cluster, boolean closing, SecurityStage stage, List<String> nodes) {}

    /** Runs the phase and returns once all nodes have reached its stage. */
    void execute(ClusterSecurity cluster, AccessMigrationPhase phase, CredentialInstallPlan hostCredentials)
            throws IOException {
        awaitUrls(cluster);
        Map<String, NodeTransition> moves = new TreeMap<>();
        List<NodeFile> files = new ArrayList<>();
        for (MemberSecurity member : cluster.members()) {
            SecurityMode current = member.securityMode();
            SecurityMode next = phase.applyTo(current);
            if (!next.equals(current)) {
                DesiredTlsSettings tlsFiles = hostCredentials.certificatesOf(invocation, member.id());
                moves.put(member.id(), new NodeTransition(phase.edits(member, current, tlsFiles), next));
                files.add(NodeFile.ofConfiguration(
                        invocation.cluster(), member.id(), member.config().file()));
            }
        }
        RollingUpdatePlan rolling =
                RollingUpdatePlan.plan(invocation.cluster(), cluster.status(), List.copyOf(moves.keySet()));
        new OperationRunner(invocation)
                .execute(this, procedure(new Parameters(phase, hostCredentials, rolling, files, moves)));
    }

    /**
     * Waits until all members know each other's current URLs, because the next stage may reject the scheme used before
     * the previous phase.
     */
    private void awaitUrls(ClusterSecurity cluster) {
        Timeouts timeouts = invocation.cluster().timeouts();
        timeouts.awaitCondition(
                timeouts.progress(),
                () -> cluster.members().stream()
                        .flatMap(queried -> outdated(cluster, queried))
                        .findFirst(),
                words -> {},
                words -> CtlException.timeout(words, "raftkvctl doctor; then run this command again"));
    }

    private static Stream<UnmetCondition> outdated(ClusterSecurity cluster, MemberSecurity queried) {
        return queried.agent().nodes().nodes().stream()
                .filter(listed -> listed.http() != null)
                .flatMap(listed -> cluster.members().stream()
                        .filter(member -> member.id().equals(listed.id()))
                        .flatMap(member -> member.config().value("server.advertise_http").stream())
                        .filter(advertised ->
                                advertised.startsWith("https:") != listed.http().startsWith("https:"))
                        .map(advertised -> new UnmetCondition(queried.id() + " still connects to " + listed.id()
                                + " at " + listed.http() + " instead of " + advertised)));
    }

    @Override
    protected String title(Parameters parameters) {
        RollingUpdatePlan rolling = parameters.rolling();
        return (parameters.round().closing() ? "Secure " : "Disable TLS and authentication on ") + rolling.cluster()
                + ": " + parameters.round().stepName();
    }

    @Override
    protected NodeUpdate edit(Parameters parameters) {
        return new ConfigFileEdits(parameters);
    }

    @Override
    protected List<Step> preparation(Parameters parameters) {
        List<Step> steps = new ArrayList<>(parameters.outfit().steps(invocation));
        steps.add(new ValidateConfig(
                new ConfigFileEdits(parameters), parameters.rolling().ids()));
        return steps;
    }

    @Override
    public CommandReport report(Operation done) {
        Parameters parameters = parameters(done);
        AccessMigrationPhase phase = parameters.round();
        RollingUpdatePlan rolling = parameters.rolling();
        return CommandReport.of(
                        "AccessRound", new Done(rolling.cluster(), phase.closing(), phase.stage(), rolling.ids()))
                .line("all nodes of ", rolling.cluster(), " now ", phase.description())
                .names(rolling.ids());
    }

    @Override
    public Optional<String> continuation(Operation done) {
        AccessMigrationPhase phase = parameters(done).round();
        if (phase.stage() == SecurityStage.CLOSED || phase.stage() == SecurityStage.OPEN) {
            return Optional.empty();
        }
        return Optional.of(command("continue with: raftkvctl access %s", phase.closing() ? "enable" : "disable")
                + (phase.withTls() ? "" : " --plain")
                + command(" --context %s", done.begun().context()));
    }

    private final class ConfigFileEdits extends NodeFileEdit {
        private final Parameters parameters;

        ConfigFileEdits(Parameters parameters) {
            super(invocation.cluster(), parameters.files());
            this.parameters = parameters;
        }

        @Override
        public String stepName(RollingUpdateTarget node) {
            return parameters.round().stepName();
        }

        @Override
        public String description(RollingUpdateTarget node) {
            return parameters.round().description();
        }

        @Override
        public Duration observationPeriod() {
            return RestartRoundCoordinator.OBSERVATION_PERIOD;
        }

        @Override
        protected String rewrite(NodeFile file, String text) {
            return ConfigEdit.apply(
                    file.node() + ": " + file.path(),
                    text,
                    parameters.moves().get(file.node()).edits());
        }

        @Override
        public void verify(String node) {
            NodeEntry entry = invocation.node(node);
            if (!SecurityMode.of(invocation.client().at(entry.http()).config())
                    .equals(parameters.moves().get(node).to())) {
                throw CtlException.failure(
                        node + " is not using the new settings in its configuration file: an environment"
                                + " variable or option of its service overrides them",
                        "raftkvctl config diff");
            }
        }
    }

    /**
     * Has each agent validate its new configuration. This cannot run earlier, because validation also reads the
     * certificates and the secret.
     */
    private static final class ValidateConfig implements WaitStep {
        private final ConfigFileEdits edit;
        private final List<String> nodes;
        private boolean passed;

        ValidateConfig(ConfigFileEdits edit, List<String> nodes) {
            this.edit = edit;
            this.nodes = nodes;
        }

        @Override
        public String name() {
            return "let each agent check its new configuration";
        }

        @Override
        public String description() {
            return "validate the new configuration on each node";
        }

        @Override
        public boolean isComplete() {
            return passed || nodes.stream().anyMatch(edit::isApplied);
        }

        @Override
        public void requireReady() {
            edit.requireValid(nodes);
        }

        @Override
        public void execute(ProgressListener listener) {
            passed = true;
        }
    }
}
