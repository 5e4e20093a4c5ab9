package io.raftkv.ctl.base.journal;

import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.remedy.Remedy;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * A type of journaled operation as the CLI sees it. It rebuilds the procedure from a journal, defines its lease and
 * rollback rules, and reports its result.
 *
 * @param <P> the record that the journal stores as JSON, from which the procedure is rebuilt
 */
public abstract class OperationKind<P> {
    private final String name;
    private final Class<P> parametersType;

    /** @param name identifies the kind in journals, and must never change */
    protected OperationKind(String name, Class<P> parametersType) {
        this.name = name;
        this.parametersType = parametersType;
    }

    public final String name() {
        return name;
    }

    public final P parameters(Operation operation) {
        return operation.parameters(parametersType);
    }

    public final P parameters(Procedure procedure) {
        return Procedure.readParameters(procedure.parameters(), parametersType);
    }

    /**
     * Rebuilds the procedure of an operation that an earlier process began, without side effects.
     *
     * @throws CtlException if the operation's target no longer exists
     */
    public abstract Procedure rebuild(Operation operation) throws IOException;

    /**
     * Removes state that only the postcondition checks needed, after the operation has ended. Called again if an
     * earlier call may not have finished.
     */
    public void cleanUp(Operation ended) throws IOException {}

    /**
     * Builds the result from the journal alone, so that it is the same whether or not the operation was interrupted.
     */
    public abstract CommandReport report(Operation done);

    /** Does any repeatable work that must wait until the operation has succeeded, and returns the report with its result. */
    public CommandReport conclude(Operation done) {
        return report(done);
    }

    /**
     * Repeats the closing work in this machine's repositories after another machine, which may not reach them, has
     * finished an operation that {@linkplain #startsEpoch starts an epoch}. Changes nothing on the hosts, and warns of
     * work that remains.
     *
     * @return lines for the report
     */
    public List<String> concludeElsewhere(Operation done) {
        return List.of();
    }

    /** Returns advice on how to continue, if the operation was only one phase of its command. */
    public Optional<String> continuation(Operation done) {
        return Optional.empty();
    }

    /** Returns how another administrator takes an operation over, or empty if it can only be abandoned and run again. */
    public Optional<Adoption> adoption() {
        return Optional.empty();
    }

    /** Returns whether other administrators can see the operation. It must leave a cluster behind to hold its record. */
    public boolean isShared(P parameters) {
        return true;
    }

    /** Returns the nodes whose hosts also keep the record, because the cluster is down during some steps. */
    public List<String> recordingNodes(P parameters) {
        return List.of();
    }

    /** Returns the hosts that an operation uses before they are in the inventory. Call it only for this user's journal. */
    public List<NodeEntry> newHosts(Operation operation) {
        return List.of();
    }

    /** Returns the IDs of nodes that a takeover needs in the inventory, even if the operation has already removed them. */
    public List<String> formerMembersInUse(Operation operation) {
        return List.of();
    }

    /** Returns whether the operation starts a new epoch, which supersedes the unfinished operations of the old epoch. */
    public boolean startsEpoch() {
        return false;
    }

    /** Returns whether the operation may put a cluster with another ID behind its context, which then adopts that ID. */
    public boolean replacesCluster(P parameters) {
        return false;
    }

    /** Returns which steps need the operation lease. By default, all do. */
    public LeasePolicy lease(P parameters) {
        return LeasePolicy.ALL_STEPS;
    }

    /**
     * Checks that the operation can still be rolled back, without changing anything.
     *
     * @throws CtlException if it has progressed too far
     */
    public void requireRollbackPossible(Operation operation) {}

    /**
     * Returns whether a failure of this step triggers an automatic rollback, which is safe only if no client can have
     * written since the operation started. Otherwise, the operator decides.
     *
     * @param initial the operation's state when this process opened it; nodes started by an earlier process may have
     *     served clients since
     * @param step the 1-based step number
     * @param acted false if only the check before the step has failed
     */
    public boolean rollsBackOnFailure(Operation initial, int step, boolean acted) {
        return false;
    }

    /**
     * Returns the commands that get past an unfinished operation after hosts have been lost permanently.
     *
     * @param operation may come from an untrusted record, so only its ID may become part of a command
     * @param lost the IDs of the lost nodes
     * @return empty if the operation can continue without these nodes
     */
    public Optional<Remedy> remedyWithout(Operation operation, List<String> lost) {
        return lost.isEmpty() ? Optional.empty() : Optional.of(Remedy.abandonAndDiagnose(operation.id()));
    }

    /** Returns whether nodes are down because of the operation. */
    public boolean hasStoppedNodes(Operation current) {
        return false;
    }

    /** Describes what clients would lose if the operation were rolled back at this point. */
    public List<String> rollbackLosses(Operation operation) {
        return List.of();
    }

    /** Records the effects of a completed {@code op abort}. Reports its own failures, and can be called again. */
    public void afterRollback(Operation aborted) {}
}
