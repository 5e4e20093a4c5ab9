package io.raftkv.ctl.feature.restore.cluster;

import static io.raftkv.ctl.base.remedy.ActionKind.CREATE_CLUSTER;
import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.RestorePoint;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.StartGuard;
import io.raftkv.ctl.base.journal.Adoption;
import io.raftkv.ctl.base.journal.LeasePolicy;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperationKind;
import io.raftkv.ctl.base.journal.Procedure;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.StepPhase;
import io.raftkv.ctl.base.journal.UndoResult;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.UncheckedIo;
import io.raftkv.ctl.base.remedy.Remedy;
import io.raftkv.ctl.cli.ClusterProvisioner;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.ProvisioningSteps;
import io.raftkv.ctl.feature.restore.epoch.HostStateCheck;
import io.raftkv.ctl.feature.restore.epoch.LostNodeRemedy;
import io.raftkv.ctl.feature.restore.epoch.NewEpochStarter;
import io.raftkv.ctl.feature.restore.epoch.NodeGroup;
import io.raftkv.ctl.feature.restore.epoch.RestoredLock;
import io.raftkv.ctl.feature.restore.epoch.RestoredLocks;
import io.raftkv.ctl.feature.restore.epoch.StartInNewEpochStep;
import io.raftkv.ctl.feature.restore.point.RestorePointSummary;
import io.raftkv.ctl.feature.restore.run.RestoreOperation;
import io.raftkv.ctl.feature.restore.run.RestoreParameters;
import io.raftkv.ctl.feature.restore.run.RestoreSteps;
import io.raftkv.ctl.feature.restore.run.RestoredToken;
import io.raftkv.ctl.feature.restore.run.SuccessionRecorder;
import io.raftkv.ctl.service.credentials.RotatedSecret;
import io.raftkv.ctl.service.credentials.RotationRecords;
import io.raftkv.ctl.service.diagnosis.FormerHost;
import io.raftkv.ctl.service.diagnosis.FormerHostClient;
import io.raftkv.ctl.service.kit.KitStatus;
import io.raftkv.ctl.service.kit.RecoveryKit;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Defines the {@code recover cluster} operation, which combines the steps of {@code cluster create} and
 * {@code restore run}. No agent starts before its security settings and the restored data are in place, so clients
 * never reach an empty cluster. There is no automatic rollback.
 */
public final class RebuildOperation extends OperationKind<RebuildParameters> {
    private final Invocation invocation;
    private final ClusterProvisioner provisioner;
    private RecoveryKit openedKit;

    public RebuildOperation(Invocation invocation, ClusterProvisioner provisioner) {
        super("rebuild", RebuildParameters.class);
        this.invocation = invocation;
        this.provisioner = provisioner;
    }

    private record Rebuilt(
            String cluster,
            List<String> nodes,
            long index,
            String stamp,
            boolean secured,
            List<RestoredToken> tokens,
            List<RestoredLock> locks,
            List<String> clientChanges,
            List<String> warnings,
            List<String> formerHosts) {}

    ClusterProvisioner provisioner() {
        return provisioner;
    }

    /** Supplies a kit that is already open, so that the passphrase is read only once. */
    void useKit(RecoveryKit kit) {
        openedKit = kit;
    }

    @Override
    public boolean startsEpoch() {
        return true;
    }

    @Override
    public boolean replacesCluster(RebuildParameters parameters) {
        return isShared(parameters);
    }

    @Override
    public Optional<Adoption> adoption() {
        return Optional.of(new RebuildAdoption(invocation.context(), invocation.cluster(), Optional.empty(), false));
    }

    @Override
    public List<String> recordingNodes(RebuildParameters parameters) {
        return parameters.restore().nodes();
    }

    @Override
    public Procedure rebuild(Operation operation) throws IOException {
        RebuildParameters parameters = parameters(operation);
        Procedure procedure = procedure(
                parameters,
                operation.id(),
                Optional.empty(),
                List.of(
                        RestoreOperation.describeLost(parameters.restore()),
                        RestoreOperation.describeKept(parameters.restore().point())));
        if (operation.ended().isEmpty()) {
            new HostStateCheck(invocation, operation.id(), parameters.restore().places()).requireRestorable();
        }
        return procedure;
    }

    @Override
    public Optional<Remedy> remedyWithout(Operation operation, List<String> lost) {
        RestoreParameters restore = parameters(operation).restore();
        List<String> remaining = invocation.context().nodes().stream()
                .filter(node -> !lost.contains(node.id()))
                .flatMap(node -> node.ssh().stream())
                .toList();
        boolean adminsRemain = !lost.contains(restore.nodes().get(0))
                && !rollbackLosses(operation).isEmpty()
                && operation.steps().stream()
                        .anyMatch(step ->
                                step.name().startsWith(RevokeAdminsStep.NAME) && step.progress() != StepPhase.DONE);
        return new LostNodeRemedy(operation, restore.nodes(), lost)
                .advise(CREATE_CLUSTER
                        .run(command(
                                "raftkvctl recover cluster %s --package FILE",
                                remaining.isEmpty() ? "HOST" : remaining))
                        .labeled("repeat the recovery with its other options"))
                .map(remedy -> adminsRemain
                        ? remedy.or(
                                "the backup's admin tokens are still valid: log in and revoke them, as the total-loss runbook describes")
                        : remedy);
    }

    /** @param verified the archives' contents, if they have already been verified */
    Procedure procedure(RebuildParameters parameters, String id, Optional<RestorePoint> verified, List<String> notes) {
        RestoreParameters restore = parameters.restore();
        ProvisioningSteps hosts = provisioner.steps(parameters.provisioning(), id);
        RestoreSteps data = new RestoreOperation(invocation).steps(restore, id, verified);
        NodeGroup nodes = NodeGroup.of(invocation, restore.places());
        NewEpochStarter epoch = new RestoreOperation(invocation).epochStarter(data, nodes, StartGuard.Purpose.RECOVERY);

        List<Step> steps = new ArrayList<>(hosts.install());
        steps.addAll(kitSteps(parameters, id));
        steps.addAll(hosts.credentials());
        steps.add(data.unpackStep(epoch, () -> {}));
        steps.addAll(hosts.configure());
        steps.add(RestoreSteps.swapStep(
                nodes.bootstrapNode().id() + ": move the restored data into place", epoch, () -> {}));
        steps.add(new EnableAndStartStep(
                new StartInNewEpochStep(bootstrapStepName(restore), epoch, NewEpochStarter.BOOTSTRAP_INDEX)));
        if (parameters.requiresTokens()) {
            steps.add(hosts.login());
        }
        steps.add(revokeStep(parameters, id));
        for (int i = 1; i < nodes.all().size(); i++) {
            steps.add(new EnableAndStartStep(RestoreSteps.joinStep(epoch, i)));
        }
        if (nodes.all().size() > 1) {
            steps.add(RestoreSteps.awaitVotersStep(nodes.cluster(), nodes.ids()));
        }
        return Procedure.ofContext(
                name(),
                "Recover " + restore.cluster() + " on " + String.join(", ", nodes.ids()) + " from "
                        + RestoreOperation.archives(restore),
                restore.cluster(),
                restore.point().clusterId(),
                parameters,
                steps,
                notes);
    }

    private static String bootstrapStepName(RestoreParameters restore) {
        return "start " + restore.nodes().get(0) + " with the restored data";
    }

    private List<KitFilesStep> kitSteps(RebuildParameters parameters, String id) {
        KitReference kit = parameters.kit();
        return kit == null
                ? List.of()
                : kit.nodes().stream()
                        .map(node -> new KitFilesStep(invocation, id, node, () -> open(kit)))
                        .toList();
    }

    private RecoveryKit open(KitReference reference) {
        if (openedKit == null) {
            openedKit = UncheckedIo.get(() -> reference.open(invocation));
        }
        return openedKit;
    }

    private RevokeAdminsStep revokeStep(RebuildParameters parameters, String id) {
        NodeEntry bootstrapNode = invocation.node(parameters.restore().nodes().get(0));
        return new RevokeAdminsStep(invocation, id, bootstrapNode.http(), parameters.keptAdmins());
    }

    @Override
    public LeasePolicy lease(RebuildParameters parameters) {
        return LeasePolicy.NONE;
    }

    @Override
    public List<String> rollbackLosses(Operation operation) {
        RestoreParameters restore = parameters(operation).restore();
        boolean started = operation.steps().stream()
                .anyMatch(step -> step.name().equals(bootstrapStepName(restore)) && step.isBegun());
        return started
                ? List.of(
                        "NO LONGER VISIBLE: everything that clients have written since the recovery; that data is kept in "
                                + restore.places()
                                        .get(0)
                                        .forOperation(operation.id())
                                        .aborted() + " on " + restore.nodes().get(0))
                : List.of();
    }

    @Override
    public void cleanUp(Operation done) throws IOException {
        RebuildParameters parameters = parameters(done);
        recordFormerHosts(parameters.formerHosts(), done.id());
        if (parameters.securing()) { // marks any earlier kit as outdated
            new RotationRecords(invocation.client()).record(RotatedSecret.JWT_SECRET, invocation.output());
        }
        new RestoreOperation(invocation).cleanUp(parameters.restore(), done);
        kitSteps(parameters, done.id()).forEach(KitFilesStep::cleanUp);
        provisioner.cleanUp(parameters.provisioning(), done.id());
    }

    @Override
    public List<String> concludeElsewhere(Operation done) {
        new SuccessionRecorder(invocation, done).afterRestore(parameters(done).restore());
        return List.of();
    }

    @Override
    public void afterRollback(Operation aborted) {
        new SuccessionRecorder(invocation, aborted)
                .afterRollback(parameters(aborted).restore());
    }

    /** Only warns on failure, because the recovery itself has succeeded. */
    private void recordFormerHosts(List<FormerHost> hosts, String operation) {
        for (FormerHost host : hosts) {
            try {
                new FormerHostClient(invocation.client()).put(host);
            } catch (CtlException e) {
                invocation.warn("doctor will not report the return of " + host.name()
                        + ", because the host was not recorded: " + e.getMessage()
                        + (e.exitCode() == ExitCode.REFUSED
                                ? ""
                                : command("; to retry: raftkvctl op resume %s", operation)));
            }
        }
    }

    @Override
    public CommandReport report(Operation done) {
        RebuildParameters parameters = parameters(done);
        RestoreParameters restore = parameters.restore();
        RestorePointSummary point = restore.point();
        List<RestoredToken> tokens = revokeStep(parameters, done.id()).tokens();
        RestoredLocks locks = RestoredLocks.find(invocation::client);
        List<String> warnings = warnings(parameters, tokens);
        CommandReport report = CommandReport.of(
                        "ClusterRecovered",
                        new Rebuilt(
                                restore.cluster(),
                                restore.nodes(),
                                point.index(),
                                point.stamp(),
                                parameters.requiresTokens(),
                                tokens,
                                locks.locks(),
                                parameters.clientChanges(),
                                warnings,
                                parameters.formerHosts().stream()
                                        .map(FormerHost::name)
                                        .toList()))
                .names(restore.nodes())
                .line(
                        restore.cluster(),
                        " is running on " + String.join(", ", restore.nodes()),
                        ", restored to index " + point.index() + ", " + point.stamp());
        RestoredToken.addTo(report, tokens);
        if (tokens.stream().anyMatch(token -> !token.revoked())) {
            report.line(
                    "  If an active token was revoked after the backup, revoke it again: raftkvctl token revoke NAME");
        }
        locks.addTo(report);
        parameters.clientChanges().forEach(change -> report.line("  ", change));
        if (!parameters.formerHosts().isEmpty()) {
            report.line("  ", RebuildTarget.splitBrainRisk(restore.cluster(), parameters.formerHosts()));
        }
        warnings.forEach(warning -> report.line("  WARNING: ", warning));
        return report.line(
                "  next: create a backup and a new kit, and install the backup schedule again: raftkvctl runbook show total-loss");
    }

    private List<String> warnings(RebuildParameters parameters, List<RestoredToken> tokens) {
        List<String> warnings = new ArrayList<>();
        if (!parameters.requiresTokens()) {
            warnings.add("the cluster is unsecured; to secure it: raftkvctl access enable");
        }
        parameters.keptAdmins().stream()
                .filter(name -> tokens.stream().noneMatch(token -> token.name().equals(name)))
                .forEach(name -> warnings.add(command("--keep-admin %s", name)
                        + " had no effect: the backup has no such token, or your new token replaced it"));
        warnings.addAll(retiredSecrets(parameters));
        return warnings;
    }

    /** Fails after the report if retired secrets may be in use, which only the restored cluster's records can show. */
    @Override
    public CommandReport conclude(Operation done) {
        List<CtlException> gaps = retiredSecrets(parameters(done)).stream()
                .map(problem -> new CtlException(ExitCode.PARTIAL, problem, "raftkvctl runbook show total-loss"))
                .toList();
        return RestoreOperation.requireNoGaps(invocation, report(done), gaps);
    }

    private List<String> retiredSecrets(RebuildParameters parameters) {
        if (parameters.kit() == null || parameters.securing()) {
            return List.of();
        }
        try {
            return KitStatus.rotatedSince(invocation.client(), parameters.kit().rotations()).stream()
                    .map(secret -> "the kit is older than the rotation of " + secret
                            + ", so the retired value may be in use again; repeat that rotation")
                    .toList();
        } catch (CtlException e) {
            return List.of("the kit was not compared with the backup's rotation records: " + e.getMessage());
        }
    }

    /** Starts a node and enables its service at boot. */
    private record EnableAndStartStep(StartInNewEpochStep start) implements Step {
        @Override
        public String name() {
            return start.name();
        }

        @Override
        public String description() {
            return start.description();
        }

        @Override
        public boolean isComplete() {
            return start.service().startsAtBoot() && start.isComplete();
        }

        @Override
        public void execute(ProgressListener listener) throws IOException {
            start.service().setStartsAtBoot(true);
            start.execute(listener);
        }

        @Override
        public UndoResult undo(ProgressListener listener) throws IOException {
            start.service().setStartsAtBoot(false);
            return start.undo(listener);
        }
    }
}
