package io.raftkv.ctl.feature.restore.quorum;

import static io.raftkv.ctl.base.remedy.ActionKind.RECOVER_QUORUM;
import static io.raftkv.ctl.base.remedy.ActionKind.REPAIR_HOST;
import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.Quorum;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.PlacementClient;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.journal.Adoption;
import io.raftkv.ctl.base.journal.LeasePolicy;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperationKind;
import io.raftkv.ctl.base.journal.Procedure;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.StepState;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.remedy.Remedy;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.UpdateInventoryStep;
import io.raftkv.ctl.feature.restore.epoch.HostStateCheck;
import io.raftkv.ctl.feature.restore.epoch.LostNodeRemedy;
import io.raftkv.ctl.feature.restore.epoch.NewEpochStarter;
import io.raftkv.ctl.feature.restore.epoch.NodeGroup;
import io.raftkv.ctl.feature.restore.epoch.OfflineRecoveryRunner;
import io.raftkv.ctl.feature.restore.epoch.OfflineTokens;
import io.raftkv.ctl.feature.restore.epoch.Precondition;
import io.raftkv.ctl.feature.restore.epoch.ReplacedRevisions;
import io.raftkv.ctl.feature.restore.epoch.RestoreDestination;
import io.raftkv.ctl.feature.restore.epoch.RestoredLock;
import io.raftkv.ctl.feature.restore.epoch.RestoredLocks;
import io.raftkv.ctl.feature.restore.run.RestoreOperation;
import io.raftkv.ctl.feature.restore.run.SuccessionRecorder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Defines the {@code recover quorum} operation, which rebuilds a cluster from one member. */
public final class RecoverOperation extends OperationKind<RecoveryParameters> {
    private static final String SPLIT_BRAIN_RISK = "SPLIT BRAIN RISK: if a quorum of the old voters returns and cannot"
            + " reach a survivor, it accepts writes and grants locks. Keep the lost hosts off or isolated from clients";

    private final Invocation invocation;

    public RecoverOperation(Invocation invocation) {
        super("recover", RecoveryParameters.class);
        this.invocation = invocation;
    }

    private record Recovered(
            String clusterId,
            String from,
            long index,
            List<String> voters,
            List<String> lost,
            List<String> setAside,
            List<RestoredLock> locks) {}

    @Override
    public boolean startsEpoch() {
        return true;
    }

    @Override
    public Optional<Adoption> adoption() {
        return Optional.of(new RecoveryAdoption(invocation.context()));
    }

    @Override
    public List<String> recordingNodes(RecoveryParameters parameters) {
        return parameters.nodes();
    }

    @Override
    public Procedure rebuild(Operation operation) throws IOException {
        RecoveryParameters parameters = parameters(operation);
        boolean pastRollback = operation.steps().stream()
                .skip(RecoverySteps.START_SURVIVOR_STEP - 1)
                .anyMatch(StepState::isBegun);
        ReturnedMemberCheck returned = new ReturnedMemberCheck(invocation, parameters.lost());
        Procedure procedure = procedure(
                parameters,
                operation.id(),
                pastRollback
                        ? () -> returned.requireNoQuorum(operation.id())
                        : () -> returned.requireAbsent(command("raftkvctl op abort %s", operation.id())));
        if (operation.ended().isEmpty()) {
            new HostStateCheck(invocation, operation.id(), parameters.places()).requireRecoverable();
        }
        return procedure;
    }

    @Override
    public Optional<Remedy> remedyWithout(Operation operation, List<String> lost) {
        boolean setAside = operation.steps().stream()
                .skip(RecoverySteps.START_SURVIVOR_STEP)
                .anyMatch(StepState::isBegun);
        return new LostNodeRemedy(operation, parameters(operation).nodes(), lost)
                .advise(
                        setAside
                                ? REPAIR_HOST
                                        .instruct(
                                                "move the data that was set aside back, as the quorum-loss runbook describes")
                                        .then(RECOVER_QUORUM.on(""))
                                : RECOVER_QUORUM.on(""));
    }

    Procedure procedure(RecoveryParameters parameters, String id) {
        return procedure(
                parameters,
                id,
                () -> new ReturnedMemberCheck(invocation, parameters.lost()).requireAbsent("raftkvctl doctor"));
    }

    private Procedure procedure(RecoveryParameters parameters, String id, Precondition beforeStart) {
        NodeGroup nodes = NodeGroup.of(invocation, parameters.places());
        NodeEntry survivor = invocation.node(parameters.chosen().node());
        OfflineRecoveryRunner chosen = new OfflineRecoveryRunner(invocation, survivor);
        List<Step> steps = new ArrayList<>(RecoverySteps.of(parameters, id, nodes, chosen, beforeStart, index -> {
            if (index == NewEpochStarter.BOOTSTRAP_INDEX) {
                // A survivor that is corrupt, or that --use passes over, may have later revocations. The plan confirms
                // the loss of whatever cannot be read.
                new OfflineTokens(invocation, survivor.id(), survivor.dataDirectory())
                        .importNewest(parameters.joiners().stream()
                                .filter(place -> place.isInEpoch(parameters.epoch()) || place.isInEpoch(0))
                                .map(place -> new OfflineTokens(invocation, place.node(), Path.of(place.data())))
                                .toList());
                // The new epoch's own increase exceeds the revisions of the epoch that it continues.
                new ReplacedRevisions(invocation, nodes)
                        .recordStopped(
                                parameters.joiners().stream()
                                        .filter(place -> !place.isInEpoch(parameters.epoch()))
                                        .toList(),
                                RestoreDestination::data);
            } else {
                new PlacementClient(invocation.client())
                        .exchangeWithLostVoters(parameters.nodes(), parameters.lostVoters());
            }
        }));
        if (!parameters.lost().isEmpty()) {
            String stepName =
                    "take " + String.join(", ", parameters.lost()) + " out of context " + parameters.cluster();
            steps.add(new UpdateInventoryStep(stepName, invocation, parameters.cluster(), List.of(), parameters.lost())
                    .describedAs("remove " + String.join(", ", parameters.lost()) + " from context "
                            + parameters.cluster()));
        }
        return Procedure.ofContext(
                name(),
                "Recover " + parameters.cluster() + " from " + survivor.id()
                        + (parameters.lost().isEmpty() ? "" : ", without " + String.join(", ", parameters.lost())),
                parameters.cluster(),
                parameters.clusterId(),
                parameters,
                steps,
                consequences(parameters));
    }

    /** Requires the lease only once the selected member is serving, because no node can grant one earlier. */
    @Override
    public LeasePolicy lease(RecoveryParameters parameters) {
        return new LeasePolicy(step -> step > RecoverySteps.START_SURVIVOR_STEP, true, false);
    }

    /**
     * Allows automatic rollback until the selected member is started, because no change is externally visible before
     * then.
     */
    @Override
    public boolean rollsBackOnFailure(Operation operation, int step, boolean acted) {
        int lastStepRun = acted ? step : step - 1;
        return lastStepRun < RecoverySteps.START_SURVIVOR_STEP
                && !operation.steps().get(RecoverySteps.START_SURVIVOR_STEP - 1).isBegun();
    }

    /** Returns true, because the nodes were stopped to read their files before the operation began. */
    @Override
    public boolean hasStoppedNodes(Operation now) {
        return true;
    }

    @Override
    public void requireRollbackPossible(Operation operation) {
        if (operation.steps().get(RecoverySteps.START_SURVIVOR_STEP - 1).mayHaveActed()) {
            RecoveryParameters parameters = parameters(operation);
            throw CtlException.refused(
                    parameters.chosen().node() + " was started in the new epoch: a rollback would lose what clients"
                            + " have written since; nothing was changed",
                    command("raftkvctl op resume %s", operation.id()) + "; to stop here and keep the current state: "
                            + command("raftkvctl op abort --as-it-stands %s", operation.id()));
        }
    }

    private static List<String> consequences(RecoveryParameters parameters) {
        SurvivorPosition survivorPosition = parameters.point();
        String chosen = parameters.chosen().node();
        String lost = String.join(", ", parameters.lost());
        List<String> consequences = new ArrayList<>();
        consequences.add("KEPT: all data on " + chosen + ", up to " + survivorPosition.reach()
                + (survivorPosition.keyCount() == null ? "" : ", keys: " + survivorPosition.keyCount()));
        if (!survivorPosition.exact()) {
            consequences.add("this is an estimate from the running agents; the exact values are read from disk"
                    + " after the agents have stopped");
        }
        if (survivorPosition.uncertain() != null) {
            consequences.add("entries " + survivorPosition.uncertain() + " to " + survivorPosition.index()
                    + " may never have been acknowledged to a client; they are kept and become committed");
        }
        consequences.add(
                0,
                "LOST: "
                        + (lost.isEmpty()
                                ? "all writes that " + chosen + " does not have"
                                : "later writes that only " + lost + " had")
                        + "; their number cannot be determined");
        consequences.addAll(parameters.remarks());
        if (!lost.isEmpty()) {
            consequences.add(
                    lost + " will be fenced on first contact with a survivor, and will then reject client requests");
            consequences.add(SPLIT_BRAIN_RISK);
        }
        return consequences;
    }

    @Override
    public CommandReport conclude(Operation done) {
        NodeGroup nodes = NodeGroup.of(invocation, parameters(done).places());
        return RestoreOperation.requireNoGaps(
                invocation,
                report(done),
                new ReplacedRevisions(invocation, nodes).findReuse().stream().toList());
    }

    @Override
    public CommandReport report(Operation done) {
        RecoveryParameters parameters = parameters(done);
        List<String> aside = parameters.joiners().stream()
                .map(restoreDestination -> restoreDestination.node() + ":" + restoreDestination.aside())
                .toList();
        RestoredLocks locks = RestoredLocks.find(invocation::client);
        // The new epoch decides the roles, so the journal does not have them.
        ClusterStatus status = invocation.clusterProbe().collect();
        List<String> spares =
                parameters.nodes().stream().filter(status::isSpare).toList();
        List<String> voters =
                parameters.nodes().stream().filter(id -> !spares.contains(id)).toList();
        CommandReport report = CommandReport.of(
                        "Recovered",
                        new Recovered(
                                parameters.clusterId(),
                                parameters.chosen().node(),
                                parameters.point().index(),
                                voters,
                                parameters.lost(),
                                aside,
                                locks.locks()))
                .line(
                        "recovered ",
                        parameters.cluster(),
                        " from ",
                        parameters.chosen().node() + ", " + parameters.point().reach(),
                        "  voters " + String.join(", ", voters),
                        spares.isEmpty() ? "" : "  spares " + String.join(", ", spares))
                .names(parameters.nodes());
        aside.forEach(path -> report.line("  set aside  ", path));
        locks.addTo(report);
        if (parameters.lost().isEmpty()) {
            return report.line("  next: raftkvctl backup create");
        }
        int tolerated = new Quorum(voters.size()).faultTolerance();
        return report.line("  " + SPLIT_BRAIN_RISK)
                .line("  a lost node is fenced (SUPERSEDED) once it reaches a survivor; to add it back: "
                        + parameters.lost().stream()
                                .map(id -> command("raftkvctl replace %s", id))
                                .collect(Collectors.joining("; ")))
                .line("  next: raftkvctl backup create;"
                        + (spares.isEmpty()
                                ? " then add nodes (see the join runbook)"
                                : " then add voters as raftkvctl doctor advises")
                        + ": " + voters.size()
                        + (voters.size() == 1 ? " voter tolerates " : " voters tolerate ") + tolerated
                        + (tolerated == 1 ? " failure" : " failures"));
    }

    @Override
    public void cleanUp(Operation done) {
        // This must precede the reload of the context, which drops the lost nodes' addresses.
        invocation.hostRecords().recordLost(parameters(done).lost());
        recordSuccession(done);
    }

    @Override
    public List<String> concludeElsewhere(Operation done) {
        recordSuccession(done);
        return List.of();
    }

    private void recordSuccession(Operation done) {
        RecoveryParameters recovery = parameters(done);
        new SuccessionRecorder(invocation, done)
                .afterRecovery(recovery.clusterId(), recovery.epoch(), Optional.ofNullable(recovery.repository()));
    }
}
