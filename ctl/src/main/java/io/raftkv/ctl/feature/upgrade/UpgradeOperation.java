package io.raftkv.ctl.feature.upgrade;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.api.node.VersionResponse;
import io.raftkv.ctl.base.cluster.AgentVersions;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.AgentInstaller;
import io.raftkv.ctl.base.journal.LeasePolicy;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperationKind;
import io.raftkv.ctl.base.journal.Procedure;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.NodeArgument;
import io.raftkv.ctl.service.rolling.NodeUpdate;
import io.raftkv.ctl.service.rolling.RollingUpdatePlan;
import io.raftkv.ctl.service.rolling.RollingUpdateTarget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The operation behind {@code upgrade run} and {@code upgrade rollback}, which replaces the agent binary on one node at
 * a time.
 */
public final class UpgradeOperation implements OperationKind {
    static final String NAME = "upgrade";
    private static final Duration INSTALL_TIMEOUT = Duration.ofMinutes(10);
    /** The time to wait for the package manager. An unattended update of the whole host can take minutes. */
    private static final Duration PACKAGE_LOCK_TIMEOUT = Duration.ofMinutes(5);

    private static final String ROLLBACK_WARNING = "rollback becomes impossible once %s. Before that happens,"
            + " update the CLI on the hosts that create backups, because its version 1.1 cannot read the"
            + " later backups";

    private final Invocation invocation;

    public UpgradeOperation(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public String name() {
        return NAME;
    }

    /**
     * The operation's parameters, as stored in the journal.
     *
     * @param rollback true if {@code upgrade rollback} started the operation, and absent otherwise
     */
    private record Parameters(
            JsonNode nodes,
            List<BinaryReplacement> exchanges,
            String oneWay,
            Map<String, Integer> onRequest,
            Boolean rollback) {
        Parameters {
            onRequest = onRequest == null ? Map.of() : Map.copyOf(onRequest); // absent in journals from version 1.1
            exchanges = List.copyOf(exchanges);
        }

        static Parameters of(JsonNode json) {
            return Procedure.readParameters(json, Parameters.class);
        }

        Optional<String> rollbackWarning() {
            return DowngradeBarrier.triggers(this::previousCanRead).map(ROLLBACK_WARNING::formatted);
        }

        boolean previousCanRead(String format, int version) {
            return version < onRequest.getOrDefault(format, Integer.MAX_VALUE);
        }

        boolean isDowngrade() {
            return Boolean.TRUE.equals(rollback)
                    || exchanges.stream().anyMatch(each -> AgentVersions.isOlder(each.version(), each.running()));
        }

        RollingUpdatePlan rolling() {
            return RollingUpdatePlan.of(nodes);
        }

        BinaryReplacement of(String node) {
            return exchanges.stream()
                    .filter(each -> each.node().equals(node))
                    .findFirst()
                    .orElseThrow();
        }
    }

    /**
     * The result of an upgrade.
     *
     * @param wayBack a warning about client actions that will prevent a rollback, or {@code null} if there are none
     */
    private record UpgradeResult(
            String cluster, List<String> nodes, String version, String revision, long durationMs, String wayBack) {}

    Procedure procedure(RollingUpdatePlan rolling, UpgradePreflightResult upgradePreflightResult) {
        Parameters parameters = new Parameters(
                rolling.toJson(),
                upgradePreflightResult.exchanges(),
                upgradePreflightResult.oneWay().orElse(null),
                upgradePreflightResult.onRequest(),
                upgradePreflightResult.rollback() ? Boolean.TRUE : null);
        return procedure(parameters, upgradePreflightResult.exceptions());
    }

    /**
     * Builds the procedure.
     *
     * @param exceptions the exceptions to host policies to show in the confirmation prompt
     */
    private Procedure procedure(Parameters parameters, List<String> exceptions) {
        RollingUpdatePlan rolling = parameters.rolling();
        NodeUpdate edit = new InstallBinary(parameters);
        List<String> consequences = new ArrayList<>(rolling.consequences(edit));
        consequences.addAll(exceptions);
        if (parameters.oneWay() == null) {
            consequences.add("the configuration is not changed; to roll back: raftkvctl upgrade rollback");
        } else {
            consequences.add(parameters.oneWay());
        }
        parameters.rollbackWarning().ifPresent(consequences::add);
        return new Procedure(
                NAME,
                title(rolling, parameters.exchanges().get(0)),
                "context " + rolling.cluster(),
                Optional.of(rolling.clusterId()),
                Json.mapper().valueToTree(parameters),
                rolling.steps(invocation.cluster(), edit),
                consequences);
    }

    private static String title(RollingUpdatePlan rolling, BinaryReplacement first) {
        return "Change " + String.join(", ", rolling.ids()) + " of " + rolling.cluster() + " to raftkv-agent "
                + first.version() + (first.running() == null ? "" : " (from " + first.running() + ")");
    }

    @Override
    public Procedure rebuild(Operation operation) {
        return procedure(Parameters.of(operation.begun().parameters()), List.of());
    }

    @Override
    public LeasePolicy lease(JsonNode parameters) {
        return Parameters.of(parameters).rolling().lease();
    }

    /**
     * Checks that rollback is still possible. Once all nodes run the new version and the lease has expired, a client
     * can make an unfinished upgrade irreversible.
     */
    @Override
    public void requireRollbackPossible(Operation operation) {
        Parameters parameters = Parameters.of(operation.begun().parameters());
        if (parameters.onRequest().isEmpty()) {
            return;
        }
        for (NodeStatus node : invocation.clusterProbe().collect().members()) {
            if (node.isUp()) {
                DowngradeBarrier.requireNone(
                        node.id(),
                        invocation.client().at(node.http()).version(),
                        parameters::previousCanRead,
                        "the previous version");
            }
        }
    }

    @Override
    public void cleanUp(Operation ended) {
        Parameters.of(ended.begun().parameters())
                .exchanges()
                .forEach(each -> software(each.node()).prune());
    }

    @Override
    public CommandReport report(Operation done) {
        Parameters parameters = Parameters.of(done.begun().parameters());
        RollingUpdatePlan rolling = parameters.rolling();
        BinaryReplacement first = parameters.exchanges().get(0);
        long millis = Math.max(0, done.lastMillis() - done.begun().atMillis());
        CommandReport report = CommandReport.of(
                        "Upgraded",
                        new UpgradeResult(
                                rolling.cluster(),
                                rolling.ids(),
                                first.version(),
                                first.revision(),
                                millis,
                                parameters.rollbackWarning().orElse(null)))
                .line(
                        String.join(", ", rolling.ids()),
                        " of ",
                        rolling.cluster(),
                        " run raftkv-agent " + first.version() + " (" + first.revision() + ")  ",
                        HumanDuration.format(Duration.ofMillis(millis)))
                .names(rolling.ids());
        parameters.rollbackWarning().ifPresent(warning -> report.wrappedLine(0, warning));
        return report;
    }

    private AgentInstaller software(String node) {
        return invocation.hosts().service(entry(invocation, node)).software();
    }

    private static NodeEntry entry(Invocation invocation, String node) {
        return NodeArgument.entry(invocation.context(), node);
    }

    /** Replaces each node's binary with the planned version. */
    private final class InstallBinary implements NodeUpdate {
        private final Parameters parameters;

        InstallBinary(Parameters parameters) {
            this.parameters = parameters;
        }

        @Override
        public String stepName(RollingUpdateTarget node) {
            return "install raftkv-agent " + parameters.exchanges().get(0).version();
        }

        @Override
        public boolean isApplied(String node) {
            return software(node).isInstalled(parameters.of(node).to());
        }

        @Override
        public void prepare(String node) {
            software(node).awaitPackageManager(parameters.of(node).to(), PACKAGE_LOCK_TIMEOUT);
        }

        @Override
        public void apply(String node) {
            software(node).install(parameters.of(node).to(), INSTALL_TIMEOUT);
        }

        @Override
        public boolean isRolledBack(String node) {
            return software(node).isInstalled(parameters.of(node).from());
        }

        @Override
        public void rollBack(String node) {
            software(node).install(parameters.of(node).from(), INSTALL_TIMEOUT);
        }

        /** Keeps a healthy downgrade, because undoing it would reinstall the version that the operator is leaving. */
        @Override
        public void onLoggedError(CtlException error) {
            if (!parameters.isDowngrade()) {
                throw error;
            }
            invocation.warn(error.getMessage());
        }

        /** Verifies the running version, because the service's unit may start a binary other than the installed one. */
        @Override
        public void verify(String node) {
            BinaryReplacement binaryReplacement = parameters.of(node);
            VersionResponse running =
                    invocation.client().at(entry(invocation, node).http()).version();
            if (!running.version().equals(binaryReplacement.version())
                    || !running.revision().equals(binaryReplacement.revision())) {
                throw new CtlException(
                        ExitCode.FAILURE,
                        node + " runs raftkv-agent " + running.version() + " (" + running.revision()
                                + ") instead of the installed " + binaryReplacement.version() + " ("
                                + binaryReplacement.revision()
                                + ")",
                        "run systemctl cat raftkv on its host to see which binary the service starts");
            }
        }
    }
}
