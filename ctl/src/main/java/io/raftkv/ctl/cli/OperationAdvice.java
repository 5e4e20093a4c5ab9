package io.raftkv.ctl.cli;

import static io.raftkv.ctl.base.remedy.ActionKind.ABANDON;
import static io.raftkv.ctl.base.remedy.ActionKind.ABORT;
import static io.raftkv.ctl.base.remedy.ActionKind.REPAIR_HOST;
import static io.raftkv.ctl.base.remedy.ActionKind.REPEAT;
import static io.raftkv.ctl.base.remedy.ActionKind.RESUME;
import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.HostCommand;
import io.raftkv.ctl.base.host.HostException;
import io.raftkv.ctl.base.host.ReinstalledMemberException;
import io.raftkv.ctl.base.journal.KnownOperation;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperationKind;
import io.raftkv.ctl.base.journal.OutdatedOperationException;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.remedy.Remedy;
import io.raftkv.ctl.service.diagnosis.UnfinishedOperation;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Decides how an unfinished operation can continue, for errors and for {@code doctor}. */
public record OperationAdvice(Invocation invocation) {
    /** Returns the next step for an interrupted operation, if all hosts are reachable. */
    public Remedy nextStep(KnownOperation known) {
        Operation operation = known.operation();
        Remedy next = (operation.aborting() ? ABORT : RESUME).on(known.id());
        if (known.local()) {
            return isSuperseded(operation) ? abandon(operation) : next;
        }
        return askKind(
                        known,
                        kind -> kind.adoption()
                                .map(adoption -> adoption.missingInput(operation)
                                        .map(remedy -> operation.aborting() ? abandon(operation) : remedy)
                                        .orElse(next)))
                .orElseGet(() -> abandon(operation));
    }

    /** Applies {@link OperationKind#formerMembersInUse} to a shared record. */
    public List<String> formerMembersInUse(Operation recorded) {
        return askKind(
                        new KnownOperation(recorded, recorded.state(false), false),
                        kind -> Optional.of(kind.formerMembersInUse(recorded)))
                .orElse(List.of());
    }

    /** Returns the way past the operation if these nodes are lost, or empty if the operation does not need them. */
    Optional<Remedy> without(KnownOperation known, List<String> lost) {
        return lost.isEmpty() ? Optional.empty() : askKind(known, kind -> kind.remedyWithout(known.operation(), lost));
    }

    /** Returns the advice for an operation that cannot continue without some of these hosts. */
    private Optional<Remedy> withoutHosts(KnownOperation known, List<String> unreachable) {
        return without(known, unreachable)
                .map(remedy -> UnfinishedOperation.afterReturnOf(unreachable, nextStep(known), remedy));
    }

    /** Returns empty if the kind is unknown, or if a shared record has parameters that the kind cannot interpret. */
    private <T> Optional<T> askKind(KnownOperation known, Function<OperationKind<?>, Optional<T>> question) {
        try {
            return invocation.findKind(known.operation()).flatMap(question);
        } catch (RuntimeException e) {
            if (known.local()) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /**
     * Returns whether the cluster has been restored or recovered since a transferable operation began. Its record is then
     * lost, so another administrator may have finished it.
     */
    boolean isSuperseded(Operation operation) {
        Long began = operation.begun().epoch();
        if (began == null
                || invocation
                        .findKind(operation)
                        .filter(kind -> kind.adoption().isPresent() && !kind.startsEpoch())
                        .isEmpty()) {
            return false;
        }
        Long current = invocation.latestStatus().epoch();
        return current != null && current > began;
    }

    static Remedy abandon(Operation operation) {
        return ABANDON.on(operation.id())
                .then(REPEAT.instruct("run the operation's command again if it is still needed"));
    }

    /** Returns the error for a command that an unfinished operation prevents. */
    CtlException conflict(KnownOperation other) {
        Operation operation = other.operation();
        String description = "operation " + other.id() + " ("
                + operation.begun().title() + ")"
                + (other.local() ? "" : " of " + operation.begun().operator().describe());
        if (!other.isInterrupted()) {
            return new CtlException(
                    ExitCode.LOCKED, description + " is running; nothing was changed", "raftkvctl op list");
        }
        boolean reversible = other.local() && !operation.aborting() && !isSuperseded(operation);
        return CtlException.refused(
                description + " was interrupted and is not finished; nothing was changed",
                withoutHosts(other, unreachableHosts(other))
                        .orElseGet(() -> nextStep(other)
                                .or((reversible ? "or: " + command("raftkvctl op abort %s", other.id()) + "\n" : "")
                                        + "if that fails: raftkvctl doctor"))
                        .steps());
    }

    /**
     * Returns a failure with another remedy if the operation needs a host that is unreachable or was reinstalled, because a
     * retry must then fail too.
     *
     * @param local false if this user has yet to take the operation over
     */
    Optional<CtlException> explainLostHost(Operation operation, boolean local, Exception failure) {
        if (operation.ended().isPresent()
                || !(failure instanceof CtlException known)
                || known.exitCode() == ExitCode.INTERRUPTED
                || known.exitCode() == ExitCode.LOCKED) {
            return Optional.empty();
        }
        KnownOperation own = new KnownOperation(operation, operation.state(false), local);
        Optional<Remedy> remedy;
        if (known instanceof OutdatedOperationException outdated) {
            remedy = Optional.of(ABANDON.on(own.id()).then(outdated.next()));
        } else if (known instanceof ReinstalledMemberException reinstalled) {
            remedy = Optional.of(afterReinstallation(own, reinstalled.node()));
        } else {
            remedy = withoutHosts(own, unreachableHosts(own));
        }
        return remedy.map(advice -> new LostHostException(known, advice.steps()));
    }

    /** Treats a reinstalled host as permanently lost, because the operation does not configure it again. */
    private Remedy afterReinstallation(KnownOperation known, String node) {
        Remedy abandon = ABANDON.on(known.id());
        if (invocation.context().nodes().stream().allMatch(entry -> entry.id().equals(node))) {
            return abandon.then(REPAIR_HOST.instruct(ReinstalledMemberException.SOLE_NODE_REMEDY));
        }
        return without(known, List.of(node)).orElse(abandon.then(Remedy.DOCTOR));
    }

    private List<String> unreachableHosts(KnownOperation known) {
        return Stream.concat(unreachableInventoryHosts().stream(), unreachableNewHosts(known).stream())
                .distinct()
                .toList();
    }

    /** Connects to the hosts that this user's operation is adding. The hosts in a shared record are never contacted. */
    public List<String> unreachableNewHosts(KnownOperation known) {
        return invocation.findKind(known.operation()).filter(kind -> known.local()).stream()
                .flatMap(kind -> kind.newHosts(known.operation()).stream())
                .filter(this::isUnreachable)
                .map(NodeEntry::id)
                .toList();
    }

    private List<String> unreachableInventoryHosts() {
        try {
            List<NodeEntry> remote = invocation.context().nodes().stream()
                    .filter(node -> node.ssh().isPresent())
                    .toList();
            if (remote.isEmpty()) {
                return List.of();
            }
            ClusterStatus status = invocation.clusterProbe().collect();
            List<NodeEntry> down = remote.stream()
                    .filter(node -> !status.drift().isRemoved(node.id()) && !status.isUp(node.id()))
                    .toList();
            return Parallel.filter(down, this::isUnreachable).stream()
                    .map(NodeEntry::id)
                    .toList();
        } catch (CtlException contextUnusable) {
            return List.of();
        }
    }

    private boolean isUnreachable(NodeEntry node) {
        try {
            invocation.hosts().host(node).run(HostCommand.of("true"));
            return false;
        } catch (HostException e) {
            return e.isUnreachable();
        }
    }

    private static final class LostHostException extends CtlException {
        private static final long serialVersionUID = 1L;

        private final String code;

        LostHostException(CtlException cause, String remedy) {
            super(cause.exitCode(), cause.getMessage(), remedy, cause);
            this.code = cause.code();
        }

        @Override
        public String code() {
            return code;
        }
    }
}
