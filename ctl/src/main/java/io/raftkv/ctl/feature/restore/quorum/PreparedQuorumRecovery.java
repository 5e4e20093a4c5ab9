package io.raftkv.ctl.feature.restore.quorum;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.cluster.NodeStarter;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Hazard;
import io.raftkv.ctl.base.output.InterruptHook;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OperationConflicts;
import io.raftkv.ctl.cli.OperationProgressPrinter;
import io.raftkv.ctl.cli.OperationRunner;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.feature.restore.epoch.HostStateCheck;
import io.raftkv.ctl.feature.restore.epoch.NodeGroup;
import io.raftkv.ctl.feature.restore.epoch.Survivor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * A quorum recovery that has been validated and is ready to run.
 *
 * <p>A running agent locks its files, so agents are stopped before the journal begins, and the journaled plan is based
 * on the files. Stopping costs nothing in a cluster without quorum, and the agents are restarted if this phase fails.
 */
final class PreparedQuorumRecovery {
    /** The maximum number of extra stop attempts for nodes that start again before their files are read. */
    private static final int STOP_RETRIES_MAX = 3;

    private final Invocation invocation;
    private final SurvivorProbe probe;
    private final RecoveryPlanner planner;
    private final DataLossConsent consent;
    private final RecoverOperation kind;
    private final OperationRunner operationRunner;
    private final String id;
    private final SurvivorProbeResult observed;
    private final RecoveryParameters parameters;

    private PreparedQuorumRecovery(
            Invocation invocation,
            RecoveryPlanner planner,
            DataLossConsent consent,
            SurvivorProbeResult observed,
            RecoveryParameters parameters)
            throws IOException {
        this.invocation = invocation;
        this.probe = new SurvivorProbe(invocation, consent.keptEpoch());
        this.planner = planner;
        this.consent = consent;
        this.kind = new RecoverOperation(invocation);
        this.operationRunner = new OperationRunner(invocation);
        this.id = operationRunner.store().newId();
        this.observed = observed;
        this.parameters = parameters;
    }

    /**
     * Validates and plans the recovery without changing anything.
     *
     * @throws CtlException if recovery is unnecessary or impossible
     */
    static PreparedQuorumRecovery prepare(
            Invocation invocation, DataLossConsent consent, Optional<String> use, RepositoryOption repository)
            throws IOException {
        OperationConflicts conflicts = new OperationConflicts(invocation);
        conflicts.requireNoneOfThisUser("context " + invocation.context().name());
        conflicts.requireNoneOfOthers(
                new RecoverOperation(invocation),
                invocation.context().nodes().stream()
                        .filter(node -> !consent.lost().contains(node.id()))
                        .toList());
        SurvivorProbeResult observed = new SurvivorProbe(invocation, consent.keptEpoch()).probe();
        RecoveryPlanner planner = new RecoveryPlanner(invocation, use, repository);
        planner.requireQuorumLost(observed);
        observed.loss().requireLost(consent.lost());
        return new PreparedQuorumRecovery(
                invocation, planner, consent, observed, planner.parameters(observed, List.of()));
    }

    /** Returns the plan, including the reasons why members are treated as lost, which only this command knows. */
    Plan plan() {
        Plan plan = Plan.of(kind.procedure(parameters, id));
        List<String> remarks = new ArrayList<>(plan.consequences());
        for (String member : parameters.lost()) {
            String reason = observed.gone()
                    .getOrDefault(
                            member,
                            "it is not in the inventory and is unreachable"
                                    + (observed.isExact()
                                            ? ""
                                            : "; an agent that restarted without a leader may still list a removed node"));
            String named = member + ": ";
            remarks.add(member + " is treated as lost: "
                    + (reason.startsWith(named) ? reason.substring(named.length()) : reason));
        }
        return plan.withConsequences(remarks);
    }

    /** Returns the plan for a dry run, including the command that executes it. */
    Plan dryRunPlan() {
        Plan plan = plan();
        List<String> remarks = new ArrayList<>(plan.consequences());
        remarks.add("to do this, run: " + confirmationCommand());
        return plan.withConsequences(remarks);
    }

    /** Returns the command line that confirms the entire data loss. */
    private String confirmationCommand() {
        String cluster = parameters.clusterId() == null ? "CLUSTER_ID" : parameters.clusterId();
        List<Object> options = new ArrayList<>(List.of("--context", parameters.cluster()));
        consent.keptEpoch().ifPresent(epoch -> options.addAll(List.of("--keep-epoch", epoch)));
        options.addAll(
                parameters.lost().isEmpty() ? List.of() : List.of("--lost", String.join(",", parameters.lost())));
        planner.use().ifPresent(node -> options.addAll(List.of("--use", node)));
        options.addAll(consent.deletedCopies() ? List.of(Hazard.INCOMPLETE.option()) : List.of());
        return command("raftkvctl recover quorum %s --accept-data-loss=%s", options, cluster);
    }

    /**
     * Checks the operator's confirmation.
     *
     * @throws CtlException if it is incomplete; the remedy ends with the cluster ID
     */
    void requireConsent() {
        requireNoNewerDeletedCopy(observed, parameters);
        String accepted = consent.clusterId();
        List<String> unconfirmed = new ArrayList<>(parameters.lost());
        unconfirmed.removeAll(consent.lost());
        boolean known = parameters.clusterId() != null; // unknown if no agent responds; the files will provide it
        if (accepted != null && known && !accepted.equals(parameters.clusterId())) {
            throw CtlException.refused(
                    "nothing was done: this is cluster " + parameters.clusterId() + ", not " + accepted,
                    confirmationCommand());
        }
        if (accepted != null && unconfirmed.isEmpty()) {
            return;
        }
        invocation.output().toStderr().print(plan().report());
        throw new CtlException(
                ExitCode.CONFIRMATION_NEEDED,
                unconfirmed.isEmpty()
                        ? "nothing was done: this would discard all data that "
                                + (parameters.lost().isEmpty()
                                        ? parameters.chosen().node() + " does not have"
                                        : "only " + String.join(", ", parameters.lost()) + " had")
                        : "nothing was done: you have not confirmed that " + String.join(", ", unconfirmed)
                                + " will never return. If the machine can be repaired, no data is lost",
                confirmationCommand());
    }

    /** Unlike data that is set aside, the data of a node whose files were deleted cannot be retrieved after it has stopped. */
    private void requireNoNewerDeletedCopy(SurvivorProbeResult state, RecoveryParameters planned) {
        Survivor chosen = state.survivors().stream()
                .filter(each -> each.node().equals(planned.chosen().node()))
                .findFirst()
                .orElseThrow();
        for (Survivor other : state.survivors()) {
            if (other.losesDataWhenStopped() && other.hasNewerDataThan(chosen) && !consent.deletedCopies()) {
                String url = invocation.node(other.node()).http();
                throw Hazard.INCOMPLETE.refusal(
                        other.node() + " has newer data than " + chosen.node() + ", up to " + other.describePosition()
                                + ", but " + other.problem(),
                        "keep that agent running, and bring back a lost voter\nor first save any keys that it still serves: "
                                + command("raftkvctl kv list --values --stale -o json --endpoints %s", url));
            }
        }
    }

    CommandReport run() throws IOException {
        if (observed.isExact()) {
            return execute(parameters);
        }
        Set<String> stopped = new TreeSet<>(observed.runningWithFiles());
        RecoveryParameters exact;
        try (InterruptHook ignored = InterruptHook.withMessage(invocation.output(), () -> resumeHint(stopped))) {
            exact = replanFromFiles(stopped);
        } catch (IOException | RuntimeException e) {
            restart(stopped, e);
            throw e;
        }
        try {
            return execute(exact);
        } catch (IOException | RuntimeException e) {
            if (!operationRunner.store().ids().contains(id)) {
                restart(stopped, e); // without a journal, nothing else would restart them
            }
            throw e;
        }
    }

    private void restart(Set<String> stopped, Exception cause) {
        Set<String> usable = new TreeSet<>(worthRestarting(stopped));
        stopped.stream()
                .filter(node -> !usable.contains(node))
                .forEach(node -> invocation.info(node + " stays stopped, because its data is unusable"));
        if (usable.isEmpty()) {
            return;
        }
        invocation.info("restarting " + String.join(", ", usable));
        try {
            NodeGroup.of(invocation, usable).start(usable, NodeStarter::start);
        } catch (RuntimeException e) {
            cause.addSuppressed(e);
            invocation.warn("some nodes failed to start: " + e.getMessage());
        }
    }

    /** An unusable node cannot vote, and its start would block if it has lost its files, because it could not join. */
    private List<String> worthRestarting(Set<String> stopped) {
        return stopped.stream()
                .filter(node -> !observed.unusable().contains(node))
                .toList();
    }

    private static String resumeHint(Set<String> stopped) {
        return "interrupted: " + String.join(", ", stopped) + " may be stopped; run the same command again, or start"
                + " each one with raftkvctl node start";
    }

    /**
     * Stops the agents and replans from their files. Asks for confirmation again if the files differ from what the
     * agents reported. A node whose files were deleted is stopped last, once the other survivors' data is verified.
     *
     * @param stopped receives any additional nodes that were stopped
     */
    private RecoveryParameters replanFromFiles(Set<String> stopped) throws IOException {
        SurvivorProbeResult read = stopped.isEmpty() ? observed : stopAndProbe(List.copyOf(stopped));
        for (int retries = 0; !read.isExact(); retries++) {
            // A machine that was declared lost has returned, or something restarts stopped agents.
            if (retries == STOP_RETRIES_MAX) {
                throw CtlException.refused(
                        String.join(", ", read.running())
                                + " restarts each time it is stopped, so its files cannot be read;"
                                + " nothing was changed",
                        "disable the automatic restart, then run the same command again");
            }
            if (read.runningWithFiles().size() < read.running().size()) {
                planner.requireQuorumLost(read);
                requireNoNewerDeletedCopy(read, planner.parameters(read, List.of()));
            }
            stopped.addAll(read.running());
            read = stopAndProbe(read.running());
        }
        planner.requireQuorumLost(read);
        PreparedQuorumRecovery exact = new PreparedQuorumRecovery(
                invocation, planner, consent, read, planner.parameters(read, worthRestarting(stopped)));
        exact.requireConsent();
        boolean asExpected = exact.parameters.nodes().equals(parameters.nodes())
                && Set.copyOf(exact.parameters.lost()).equals(Set.copyOf(parameters.lost()))
                && exact.parameters.remarks().equals(parameters.remarks());
        if (!asExpected) {
            invocation.info("the files differ from what the agents reported; this is the new plan");
            Change.printing(invocation, exact.plan(), Consent.IRREVERSIBLE, () -> ExitCode.OK)
                    .run();
        }
        return exact.parameters;
    }

    private SurvivorProbeResult stopAndProbe(List<String> running) {
        try (OperationProgressPrinter progress = new OperationProgressPrinter(invocation.output())) {
            String stop = "stop " + String.join(", ", running) + " to read their files";
            progress.started(0, stop);
            NodeGroup.of(invocation, running).stop();
            progress.done(0, stop);
            String verifyLabel = "verify the survivors' data";
            progress.started(0, verifyLabel);
            SurvivorProbeResult read = probe.probe().withEmptiedSince(observed);
            progress.done(0, verifyLabel);
            return read;
        }
    }

    private CommandReport execute(RecoveryParameters known) throws IOException {
        new HostStateCheck(invocation, id, known.places()).requireRecoverable(); // the confirmation may have taken long
        return kind.conclude(operationRunner.execute(kind, kind.procedure(known, id), id));
    }
}
