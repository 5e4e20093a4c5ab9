package io.raftkv.ctl.feature.member;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.AgentInstaller;
import io.raftkv.ctl.base.journal.Adoption;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperationKind;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.journal.Procedure;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.StepState;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.UncheckedIo;
import io.raftkv.ctl.base.remedy.Remedy;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OperationRunner;
import io.raftkv.ctl.cli.UpdateInventoryStep;
import io.raftkv.ctl.service.config.NodeStartupConfig;
import io.raftkv.ctl.service.credentials.HostCredentials;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Defines the operation that adds, removes or rebuilds nodes for {@code join --install}, {@code remove --wipe} and
 * {@code replace}.
 */
public sealed class MemberChangeOperation extends OperationKind<MemberChangeParameters>
        permits ClusterLifecycleOperation {
    final Invocation invocation;

    public MemberChangeOperation(Invocation invocation) {
        this("membership", invocation);
    }

    MemberChangeOperation(String name, Invocation invocation) {
        super(name, MemberChangeParameters.class);
        this.invocation = invocation;
    }

    private record MemberChangeResult(
            String cluster, List<String> joined, List<String> removed, List<String> setAside) {}

    @Override
    public Optional<Adoption> adoption() {
        return Optional.of(adoption(Optional.empty()));
    }

    private Adoption adoption(Optional<MemberChangeRequest> request) {
        return new MemberChangeAdoption(
                invocation.context(),
                invocation.cluster(),
                request,
                (host, replaced, checksum) -> new MemberChangePlanner(
                                invocation, MemberChangePlanner.statusAfterElection(invocation))
                        .replanInstallation(host, replaced, checksum),
                entry -> RebuildPlanner.address(
                        NodeStartupConfig.of(invocation.cluster(), entry),
                        entry,
                        invocation.latestStatus().member(entry.id())));
    }

    /** See {@link Change#takeOverOr}. */
    Change takeOverOr(MemberChangeRequest request, Change.Action<Change> newChange) throws IOException {
        return Change.takeOverOr(invocation, this, adoption(Optional.of(request)), newChange);
    }

    @Override
    public List<NodeEntry> newHosts(Operation operation) {
        return parameters(operation).newEntries();
    }

    @Override
    public List<String> formerMembersInUse(Operation operation) {
        MemberChangeParameters change = parameters(operation);
        return Stream.concat(
                        change.arrivals().stream()
                                .filter(JoiningNode::comesBack)
                                .map(JoiningNode::id),
                        change.departures().stream()
                                .filter(node -> node.place() != null)
                                .map(LeavingNode::id))
                .toList();
    }

    /** Returns the result of a change that has no step left. */
    static CommandReport unchanged(String cluster, List<String> joined) {
        return CommandReport.of("MembersChanged", new MemberChangeResult(cluster, joined, List.of(), List.of()))
                .names(joined);
    }

    /** Returns the change that runs the operation. */
    Change change(MemberChangeParameters change) throws IOException {
        return change(change, false, () -> {});
    }

    /**
     * @param wipes whether the hosts of the leaving nodes should be wiped, so that skipping one makes the result partial
     * @param onConfirmed runs before the first step
     */
    Change change(MemberChangeParameters change, boolean wipes, Runnable onConfirmed) throws IOException {
        String id = invocation.journals().newId();
        Procedure procedure = procedure(change, id);
        boolean skipsHost = wipes && change.departures().stream().anyMatch(node -> node.place() == null);
        Change.Action<ExitCode> action = () -> {
            execute(change, procedure, id, onConfirmed);
            return skipsHost ? ExitCode.PARTIAL : ExitCode.OK;
        };
        return Change.printing(invocation, plan(change, procedure), consent(change), action)
                .unlessConfirmed(() -> tidy(change)); // the binary was already copied to the host for inspection
    }

    private Plan plan(MemberChangeParameters change, Procedure procedure) {
        List<String> consequences = new ArrayList<>(procedure.consequences());
        for (JoiningNode joiningNode : change.arrivals()) {
            if (joiningNode.outfit() != null) {
                software(joiningNode)
                        .policyOverrides(joiningNode.outfit().mark())
                        .forEach(details -> consequences.add(joiningNode.id() + ": " + details));
            }
        }
        return Plan.of(procedure).withConsequences(consequences);
    }

    private AgentInstaller software(JoiningNode joiningNode) {
        return invocation.hosts().service(joiningNode.entry()).software();
    }

    Consent consent(MemberChangeParameters change) {
        return Consent.ALWAYS;
    }

    void execute(MemberChangeParameters change, Procedure procedure, String id, Runnable onConfirmed)
            throws IOException {
        invocation.print(report(new OperationRunner(invocation).execute(this, procedure, id, onConfirmed)));
    }

    @Override
    public Procedure rebuild(Operation operation) {
        return procedure(parameters(operation), operation.id());
    }

    Procedure procedure(MemberChangeParameters change, String operation) {
        MemberChangeSteps steps = new MemberChangeSteps(
                change,
                operation,
                invocation.cluster(),
                joiningNode -> new HostNodeProvisioner(invocation, operation, joiningNode));
        return Procedure.ofContext(
                name(), title(change), change.cluster(), change.clusterId(), change, steps(steps), change.remarks());
    }

    List<Step> steps(MemberChangeSteps members) {
        List<Step> steps = new ArrayList<>(members.changeSteps());
        steps.addAll(credentialDeletions(members.change()));
        inventoryStep(members.change()).ifPresent(steps::add);
        return steps;
    }

    List<Step> credentialDeletions(MemberChangeParameters change) {
        return change.departures().stream()
                .filter(LeavingNode::deletesCredentials)
                .<Step>map(node -> new DeleteCredentialsStep(
                        new HostCredentials(invocation.hosts(), node.place().entry())))
                .toList();
    }

    String title(MemberChangeParameters change) {
        String left = String.join(", ", change.leavingIds());
        String joining = String.join(", ", change.joiningIds());
        if (change.leavingIds().isEmpty()) {
            return change.arrivals().get(0).comesBack()
                    ? "Rebuild " + joining + " of " + change.cluster()
                    : "Join " + joining + " to " + change.cluster();
        }
        return change.joiningIds().isEmpty()
                ? "Remove " + left + " from " + change.cluster()
                : "Replace " + left + " of " + change.cluster() + " by " + joining;
    }

    private Optional<Step> inventoryStep(MemberChangeParameters change) {
        List<NodeEntry> joining = change.newEntries();
        List<String> details = new ArrayList<>();
        if (!joining.isEmpty()) {
            details.add("add " + String.join(", ", change.joiningIds()) + " to it");
        }
        if (!change.leavingIds().isEmpty()) {
            details.add("take " + String.join(", ", change.leavingIds()) + " out");
        }
        if (details.isEmpty()) {
            return Optional.empty();
        }
        String context = "context " + change.cluster() + " on this machine: ";
        String name = context + String.join(", ", details);
        Step step = new UpdateInventoryStep(name, invocation, change.cluster(), joining, change.leavingIds());
        return Optional.of(step.describedAs(
                "update " + context + LoadBalancerReminder.describe(change.newIds(), change.leavingIds())));
    }

    /** Rejects a rollback once a node has been removed or has lost its credentials, because the node cannot rejoin. */
    @Override
    public void requireRollbackPossible(Operation operation) {
        List<Step> steps = rebuild(operation).steps();
        for (int i = 0; i < steps.size(); i++) {
            boolean acted = operation.steps().get(i).mayHaveActed();
            if (steps.get(i) instanceof MemberRemovalStep removal
                    ? operation.steps().stream().skip(i + 1L).anyMatch(StepState::mayHaveActed)
                            || (acted && UncheckedIo.get(removal::isRemoved))
                    : acted && steps.get(i) instanceof DeleteCredentialsStep) {
                throw CtlException.refused(
                        "cannot roll back after '" + steps.get(i).description() + "'; nothing was changed",
                        command(
                                "raftkvctl op resume %s; to stop here and keep everything as it is:"
                                        + " raftkvctl op abort --as-it-stands %s",
                                operation.id(), operation.id()));
            }
        }
    }

    @Override
    public Optional<Remedy> remedyWithout(Operation operation, List<String> lost) {
        if (lost.isEmpty() || this instanceof ClusterLifecycleOperation) {
            return super.remedyWithout(operation, lost);
        }
        try {
            MemberChangeParameters change = parameters(operation);
            return new LostNodeRemedy(operation, change, invocation.latestStatus()).without(lost);
        } catch (RuntimeException malformedRecord) {
            return super.remedyWithout(operation, lost);
        }
    }

    /** Records the hosts of the new and the removed members, and deletes the copied binaries that are no longer needed. */
    @Override
    public void cleanUp(Operation ended) {
        MemberChangeParameters change = parameters(ended);
        invocation.hostRecords().record(change.joiningEntries());
        if (!change.departures().isEmpty()
                && rebuild(ended).steps().stream().anyMatch(MemberRemovalStep.class::isInstance)) {
            invocation.hostRecords().recordMissedRemovals(change.leavingIds());
        }
        tidy(change);
    }

    private void tidy(MemberChangeParameters change) {
        for (JoiningNode joiningNode : change.arrivals()) {
            if (joiningNode.outfit() != null) {
                software(joiningNode).prune();
            }
        }
    }

    @Override
    public CommandReport report(Operation done) {
        MemberChangeParameters change = parameters(done);
        List<String> aside = Stream.concat(
                        change.arrivals().stream()
                                .filter(JoiningNode::hasOldData)
                                .map(joiningNode -> joiningNode.id() + ":" + joiningNode.aside()),
                        change.departures().stream()
                                .filter(leavingNode -> leavingNode.aside() != null && !leavingNode.deletes())
                                .map(leavingNode -> leavingNode.id() + ":" + leavingNode.aside()))
                .toList();
        CommandReport report = CommandReport.of(
                "MembersChanged",
                new MemberChangeResult(change.cluster(), change.joiningIds(), change.leavingIds(), aside));
        change.joiningIds().forEach(id -> report.line(id, " is a member of ", change.cluster()));
        change.leavingIds().forEach(id -> report.line(id, " was removed from ", change.cluster()));
        aside.forEach(path -> report.line("  set aside  ", path));
        LoadBalancerReminder.print(invocation.output(), change.newIds(), change.leavingIds());
        return report.names(change.joiningIds().isEmpty() ? change.leavingIds() : change.joiningIds());
    }
}
