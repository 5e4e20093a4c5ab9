package io.raftkv.ctl.service.diagnosis;

import static io.raftkv.ctl.base.remedy.ActionKind.CHECK_HOST;
import static io.raftkv.ctl.base.remedy.ActionKind.WAIT;
import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.cluster.LeaseResponse;
import io.raftkv.ctl.base.cluster.ClusterFinding;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.ClusterVerdict;
import io.raftkv.ctl.base.cluster.ContextDrift;
import io.raftkv.ctl.base.cluster.FindingCode;
import io.raftkv.ctl.base.cluster.FindingSeverity;
import io.raftkv.ctl.base.cluster.FormerMember;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.journal.JournalRecord;
import io.raftkv.ctl.base.journal.KnownOperation;
import io.raftkv.ctl.base.journal.StepPhase;
import io.raftkv.ctl.base.journal.StepState;
import io.raftkv.ctl.base.remedy.Remedy;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An operation that is running or was interrupted.
 *
 * @param finding the finding that reports the operation and advises how to continue
 * @param name a phrase that names the operation in remedies
 * @param nodes the nodes that the operation may have stopped, drained or emptied
 * @param changesMembers whether the operation adds or removes those nodes
 * @param changesCluster false for a restore into a local directory, which blocks no remedy
 * @param editsFiles whether the operation may be the cause of an invalid configuration
 */
public record UnfinishedOperation(
        ClusterFinding finding,
        String name,
        Set<String> nodes,
        boolean changesMembers,
        boolean changesCluster,
        boolean editsFiles) {

    /** @param remedy the next step if the operation was interrupted */
    public static UnfinishedOperation of(KnownOperation known, ClusterStatus status, Remedy remedy) {
        JournalRecord.Begun begun = known.operation().begun();
        String name = "operation " + known.id();
        // Support bundles redact the text after this phrase.
        String details = " and is not finished: " + begun.title()
                + (known.local() ? "" : "; started by " + begun.operator().describe());
        Set<String> nodes =
                nodeIds(status).filter(id -> isResponsibleFor(known, id)).collect(Collectors.toSet());
        OperationScope scope = OperationScope.of(known);
        boolean changesMembers = scope.changesMembers();
        // A host that the operation is adding enters the inventory with the operation's last steps.
        boolean needsSync = !known.local()
                && status.drift().outdatedMembers().stream().anyMatch(id -> !changesMembers || !nodes.contains(id));
        String caveat = status.verdict() == ClusterVerdict.UNREACHABLE && scope.changesCluster()
                ? "; no node could confirm this, so another administrator may have finished it"
                : "";
        if (status.members().stream().anyMatch(node -> node.isVoter() && !node.isUp())
                && !status.placementOrDefault().spares().isEmpty()) {
            caveat += "; no spare replaces a voter until the operation is finished or abandoned";
        }
        ClusterFinding finding = known.isInterrupted()
                ? warning(
                        FindingCode.OPERATION_INTERRUPTED,
                        name + " was interrupted" + details + caveat,
                        needsSync ? ContextDrift.sync(status.name()).then(remedy) : remedy)
                : warning(
                        FindingCode.OPERATION_RUNNING,
                        name + " is running" + details,
                        WAIT.instruct("wait until the operation has finished")
                                .or(command("to see its progress: raftkvctl op show %s", known.id())));
        return new UnfinishedOperation(
                finding,
                name,
                nodes,
                changesMembers,
                scope.changesCluster(),
                !changesMembers && !begun.kind().equals("restart"));
    }

    /** Describes a change that is known only from its lease, and therefore may involve any node. */
    public static UnfinishedOperation of(LeaseResponse lease, ClusterStatus status) {
        return new UnfinishedOperation(
                warning(
                        FindingCode.OPERATION_RUNNING,
                        lease.holder() + " is changing the cluster: " + lease.operation(),
                        WAIT.instruct("wait until the operation has finished").or("to check: raftkvctl lease show")),
                "the running operation",
                nodeIds(status).collect(Collectors.toSet()),
                false,
                true,
                true);
    }

    /**
     * Chooses the remedy for an interrupted operation.
     *
     * @param next the operation's next step, if it has all of its hosts
     * @param without returns the way past the operation if it needs any of the given lost nodes
     * @param newHosts the unreachable hosts that the operation is adding
     */
    public static Remedy remedy(
            KnownOperation known,
            Situation situation,
            List<ClusterFinding> findings,
            Remedy next,
            Function<List<String>, Optional<Remedy>> without,
            List<String> newHosts) {
        // After a total loss, the context lists the lost hosts while the recovery works on other hosts.
        List<String> unreachable = Stream.concat(
                        situation.isEveryHostUnreachable()
                                        && known.operation().begun().kind().equals("rebuild")
                                ? Stream.empty()
                                : situation.unreachableHosts().stream(),
                        newHosts.stream())
                .distinct()
                .toList();
        List<String> withoutData = DataLoss.of(situation.status(), findings).nodes().stream()
                .filter(id -> !OperationScope.of(known).replacesDataOf(id))
                .toList();
        Remedy ifBack = without.apply(withoutData).orElse(next);
        return without.apply(Stream.concat(unreachable.stream(), withoutData.stream())
                        .distinct()
                        .toList())
                .filter(ifLost -> !ifLost.equals(ifBack))
                .map(ifLost -> afterReturnOf(unreachable, ifBack, ifLost))
                .orElse(ifBack);
    }

    /** Puts the lossless way first, because only the operator can know that a host is permanently lost. */
    public static Remedy afterReturnOf(List<String> unreachable, Remedy next, Remedy ifLost) {
        return CHECK_HOST
                .instruct("bring back " + String.join(", ", unreachable))
                .then(next)
                .orIfLost(unreachable, ifLost);
    }

    public boolean isRunning() {
        return finding.kind() == FindingCode.OPERATION_RUNNING;
    }

    boolean needsLeaderNow() {
        return changesMembers && isRunning();
    }

    /** Returns the remedy for findings that have to wait for this operation. */
    Remedy deferral() {
        return WAIT.instruct((isRunning() ? "wait for " : "finish or abort ") + name + " first");
    }

    private static boolean isResponsibleFor(KnownOperation known, String node) {
        return OperationScope.of(known).replacesDataOf(node)
                || activeSteps(known).anyMatch(step -> step.name().startsWith(node + ": "));
    }

    /** Returns the steps of a rolling operation whose nodes may be out of service. */
    private static Stream<StepState> activeSteps(KnownOperation known) {
        Stream<StepState> steps = known.operation().steps().stream();
        if (!known.isInterrupted()) {
            return steps; // the operation may have advanced since the nodes were probed
        }
        if (known.operation().aborting()) {
            return steps.filter(StepState::isToBeUndone).reduce((earlier, later) -> later).stream();
        }
        // Unlike a journal, a shared record may lack the start of the last step.
        return steps.filter(step -> step.progress() != StepPhase.DONE)
                .limit(1)
                .filter(step -> step.mayHaveActed() || !known.local());
    }

    private static Stream<String> nodeIds(ClusterStatus status) {
        return Stream.concat(
                status.nodes().stream().map(NodeStatus::id),
                status.drift().removed().stream().map(FormerMember::id));
    }

    private static ClusterFinding warning(FindingCode code, String evidence, Remedy remedy) {
        return new ClusterFinding(FindingSeverity.WARNING, code, null, evidence, remedy);
    }
}
