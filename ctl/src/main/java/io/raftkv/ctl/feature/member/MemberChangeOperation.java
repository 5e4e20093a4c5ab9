package io.raftkv.ctl.feature.member;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.AgentInstallation;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperationKind;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.journal.Procedure;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.ChangeOptions;
import io.raftkv.ctl.cli.Confirmation;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OperationRunner;
import io.raftkv.ctl.cli.UpdateInventoryStep;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** {@code join --install}, {@code remove --wipe} and {@code replace}: nodes that come, go, and come back. */
public sealed class MemberChangeOperation implements OperationKind permits ClusterLifecycleOperation {
    final Invocation invocation;

    public MemberChangeOperation(Invocation invocation) {
        this.invocation = invocation;
    }

    private record MemberChangeResult(
            String cluster, List<String> joined, List<String> removed, List<String> setAside) {}

    @Override
    public String name() {
        return "membership";
    }

    /** Shows the plan, asks, and carries it out. */
    ExitCode carryOut(MemberChange change, ChangeOptions options) throws IOException {
        OperationRunner operations = new OperationRunner(invocation);
        String id = operations.store().freeId();
        Procedure procedure = procedure(change, id);
        boolean begins = false;
        try {
            begins = isPermitted(change, new Confirmation(invocation, options), plan(change, procedure));
        } finally {
            if (!begins) {
                tidy(change); // the program was brought there to be looked at
            }
        }
        if (begins) {
            prepare(change);
            invocation.print(report(operations.carryOut(this, procedure, id)));
        }
        return ExitCode.OK;
    }

    private Plan plan(MemberChange change, Procedure procedure) {
        List<String> consequences = new ArrayList<>(procedure.consequences());
        for (JoiningNode arrival : change.arrivals()) {
            if (arrival.outfit() != null) {
                software(arrival)
                        .exceptions(arrival.outfit().mark())
                        .forEach(words -> consequences.add(arrival.id() + ": " + words));
            }
        }
        return new Plan(procedure.title(), procedure.stepNames(), consequences);
    }

    private AgentInstallation software(JoiningNode arrival) {
        return invocation.hosts().service(arrival.place().entry()).software();
    }

    boolean isPermitted(MemberChange change, Confirmation confirmation, Plan plan) throws IOException {
        return confirmation.permits(plan);
    }

    /** What has to be there before the journal begins. */
    void prepare(MemberChange change) {}

    /** @return {@link ExitCode#PARTIAL} if a machine that was to be wiped could not be reached */
    ExitCode carryOutAndWipe(MemberChange change, ChangeOptions options) throws IOException {
        ExitCode code = carryOut(change, options);
        boolean left = change.departures().stream().anyMatch(departure -> departure.place() == null);
        return left && !options.dryRun() ? ExitCode.PARTIAL : code;
    }

    @Override
    public Procedure rebuild(Operation operation) {
        return procedure(operation.parameters(MemberChange.class), operation.id());
    }

    private Procedure procedure(MemberChange change, String operation) {
        MemberChangeSteps steps = new MemberChangeSteps(
                change, operation, invocation.cluster(), arrival -> new HostNodeSetup(invocation, operation, arrival));
        return Procedure.ofContext(
                name(), title(change), change.cluster(), change.clusterId(), change, steps(steps), change.remarks());
    }

    List<Step> steps(MemberChangeSteps members) {
        List<Step> steps = new ArrayList<>(members.ofChange());
        inventory(members.change()).ifPresent(steps::add);
        return steps;
    }

    String title(MemberChange change) {
        String left = String.join(", ", change.gone());
        String come = String.join(", ", change.come());
        if (change.gone().isEmpty()) {
            return change.arrivals().get(0).comesBack()
                    ? "Rebuild " + come + " of " + change.cluster()
                    : "Join " + come + " to " + change.cluster();
        }
        return change.come().isEmpty()
                ? "Remove " + left + " from " + change.cluster()
                : "Replace " + left + " of " + change.cluster() + " by " + come;
    }

    private Optional<Step> inventory(MemberChange change) {
        List<NodeEntry> come = change.arrivals().stream()
                .filter(arrival -> !arrival.comesBack())
                .map(arrival -> arrival.place().entry())
                .toList();
        List<String> words = new ArrayList<>();
        if (!come.isEmpty()) {
            words.add("add " + String.join(", ", change.come()) + " to it");
        }
        if (!change.gone().isEmpty()) {
            words.add("take " + String.join(", ", change.gone()) + " out");
        }
        return words.isEmpty()
                ? Optional.empty()
                : Optional.of(new UpdateInventoryStep(
                        "context " + change.cluster() + " on this machine: " + String.join(", ", words),
                        invocation,
                        change.cluster(),
                        come,
                        change.gone()));
    }

    /** Who has left cannot come back with its old data. */
    @Override
    public void requireWayBack(Operation operation) {
        List<Step> steps = rebuild(operation).steps();
        for (int i = 0; i < steps.size(); i++) {
            if (steps.get(i) instanceof MemberRemovalStep farewell
                    && operation.steps().get(i).mayHaveActed()
                    && isSaid(farewell)) {
                throw new CtlException(
                        ExitCode.REFUSED,
                        "cannot roll back after '" + farewell.name() + "'; nothing was changed",
                        "raftkvctl op resume " + operation.id()
                                + "; to stop here and keep everything as it is: raftkvctl op abort --as-it-stands "
                                + operation.id());
            }
        }
    }

    private static boolean isSaid(MemberRemovalStep farewell) {
        try {
            return farewell.isSaid();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Programs that were brought, and are not needed any more. */
    @Override
    public void tidy(Operation ended) {
        tidy(ended.parameters(MemberChange.class));
    }

    private void tidy(MemberChange change) {
        for (JoiningNode arrival : change.arrivals()) {
            if (arrival.outfit() != null) {
                software(arrival).tidy();
            }
        }
    }

    @Override
    public CommandReport report(Operation done) {
        MemberChange change = done.parameters(MemberChange.class);
        List<String> aside = Stream.concat(
                        change.arrivals().stream()
                                .filter(arrival -> arrival.aside() != null)
                                .map(arrival -> arrival.id() + ":" + arrival.aside()),
                        change.departures().stream()
                                .filter(departure -> departure.aside() != null && !departure.deletes())
                                .map(departure -> departure.id() + ":" + departure.aside()))
                .toList();
        CommandReport report = CommandReport.of(
                "MembersChanged", new MemberChangeResult(change.cluster(), change.come(), change.gone(), aside));
        change.come().forEach(id -> report.line(id, " is a member of ", change.cluster()));
        change.gone().forEach(id -> report.line(id, " was removed from ", change.cluster()));
        aside.forEach(path -> report.line("  set aside  ", path));
        return report.names(change.come().isEmpty() ? change.gone() : change.come());
    }
}
