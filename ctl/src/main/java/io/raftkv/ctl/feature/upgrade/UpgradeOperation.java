package io.raftkv.ctl.feature.upgrade;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.api.node.VersionResponse;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.AgentInstaller;
import io.raftkv.ctl.base.host.HostException;
import io.raftkv.ctl.base.journal.Adoption;
import io.raftkv.ctl.base.journal.LeasePolicy;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperationKind;
import io.raftkv.ctl.base.journal.Procedure;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.rolling.NodeUpdate;
import io.raftkv.ctl.service.rolling.RollingUpdatePlan;
import io.raftkv.ctl.service.rolling.RollingUpdateTarget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The operation behind {@code upgrade run} and {@code upgrade rollback}, which replaces the agent binary on one node at
 * a time.
 */
public final class UpgradeOperation extends OperationKind<UpgradeParameters> {
    static final String NAME = "upgrade";
    private static final Duration INSTALL_TIMEOUT = Duration.ofMinutes(10);
    /** The time to wait for the package manager. An unattended update of the whole host can take minutes. */
    private static final Duration PACKAGE_LOCK_TIMEOUT = Duration.ofMinutes(5);

    private final Invocation invocation;

    public UpgradeOperation(Invocation invocation) {
        super(NAME, UpgradeParameters.class);
        this.invocation = invocation;
    }

    private record UpgradeResult(
            String cluster, List<String> nodes, String version, String revision, long durationMs) {}

    Procedure procedure(RollingUpdatePlan rolling, UpgradePreflightResult checked) {
        UpgradeParameters parameters = new UpgradeParameters(
                rolling, checked.exchanges(), checked.oneWay().orElse(null), checked.rollback() ? Boolean.TRUE : null);
        return procedure(parameters, checked.exceptions());
    }

    /**
     * Builds the procedure.
     *
     * @param exceptions the exceptions to host policies to show in the confirmation prompt
     */
    private Procedure procedure(UpgradeParameters parameters, List<String> exceptions) {
        RollingUpdatePlan rolling = parameters.nodes();
        NodeUpdate edit = new InstallBinary(parameters);
        List<String> consequences = new ArrayList<>(rolling.consequences(edit));
        consequences.addAll(exceptions);
        if (parameters.oneWay() == null) {
            consequences.add("the configuration is not changed; to roll back: raftkvctl upgrade rollback");
        } else {
            consequences.add(parameters.oneWay());
        }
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
        return procedure(parameters(operation), List.of());
    }

    @Override
    public Optional<Adoption> adoption() {
        return Optional.of(
                new UpgradeAdoption(invocation.context(), invocation.cluster(), Optional.empty(), List.of()));
    }

    @Override
    public List<String> recordingNodes(UpgradeParameters parameters) {
        return parameters.nodes().recordingNodes();
    }

    @Override
    public LeasePolicy lease(UpgradeParameters parameters) {
        return parameters.nodes().lease();
    }

    @Override
    public void cleanUp(Operation ended) {
        parameters(ended).exchanges().forEach(each -> software(each.node()).prune());
    }

    @Override
    public CommandReport report(Operation done) {
        UpgradeParameters parameters = parameters(done);
        RollingUpdatePlan rolling = parameters.nodes();
        BinaryReplacement first = parameters.exchanges().get(0);
        long millis = Math.max(0, done.lastMillis() - done.begun().atMillis());
        return CommandReport.of(
                        "Upgraded",
                        new UpgradeResult(rolling.cluster(), rolling.ids(), first.version(), first.revision(), millis))
                .line(
                        String.join(", ", rolling.ids()),
                        " of ",
                        rolling.cluster(),
                        " run raftkv-agent " + first.version() + " (" + first.revision() + ")  ",
                        HumanDuration.format(Duration.ofMillis(millis)))
                .names(rolling.ids());
    }

    private AgentInstaller software(String node) {
        return invocation.hosts().service(entry(invocation, node)).software();
    }

    private static NodeEntry entry(Invocation invocation, String node) {
        return invocation.node(node);
    }

    /** Replaces each node's binary with the planned version. */
    private final class InstallBinary implements NodeUpdate {
        private final UpgradeParameters parameters;

        InstallBinary(UpgradeParameters parameters) {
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
            requireSupported(node, parameters.of(node).to());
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
        public void prepareRollback(String node) {
            try {
                requireSupported(node, parameters.of(node).from());
            } catch (HostException broken) {
                // A node that is down loses nothing, because an agent does not open formats that it cannot read.
                if (invocation
                        .cluster()
                        .status()
                        .node(node)
                        .filter(NodeStatus::isUp)
                        .isPresent()) {
                    throw new CtlException(
                            ExitCode.REFUSED,
                            node + " keeps running, because its previous version might not start: "
                                    + broken.getMessage(),
                            command(
                                    "try again; to roll back without that check, first run: raftkvctl node stop %s",
                                    node),
                            broken);
                }
            }
        }

        /** Runs the binary before the node is stopped. A resumed operation may have been planned by another version. */
        private void requireSupported(String node, String checksum) {
            UpgradePreflight.requireSupported(
                    node, software(node).inspect(checksum).program());
        }

        @Override
        public void rollBack(String node) {
            software(node).install(parameters.of(node).from(), INSTALL_TIMEOUT);
        }

        /** Keeps a healthy downgrade, because undoing it would reinstall the version that the operator is leaving. */
        @Override
        public void onNewError(CtlException error) {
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
                throw CtlException.failure(
                        node + " runs raftkv-agent " + running.version() + " (" + running.revision()
                                + ") instead of the installed " + binaryReplacement.version() + " ("
                                + binaryReplacement.revision()
                                + ")",
                        "run systemctl cat raftkv on its host to see which binary the service starts");
            }
        }
    }
}
