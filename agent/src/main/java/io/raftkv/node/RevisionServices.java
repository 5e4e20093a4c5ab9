package io.raftkv.node;

import io.raftkv.command.Command;
import io.raftkv.command.StateHeader;
import io.raftkv.node.cluster.FeatureActivator;
import io.raftkv.node.cluster.FeatureGate;
import io.raftkv.node.cluster.GatedFeature;
import io.raftkv.node.expiry.SessionService;
import io.raftkv.statemachine.RevisionsRecord;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The node's services behind the revision history and the etcd API. They also serve on a drained node, because etcd
 * clients do not retry a write on another node.
 *
 * @param applied supplies the record that this node has applied, if the history is enabled
 * @param header supplies the header of this node's state
 * @param nesting enables nested transactions
 */
public record RevisionServices(
        Supplier<Optional<RevisionsRecord>> applied,
        Supplier<StateHeader> header,
        FeatureGate features,
        FeatureActivator nesting,
        TransactionService transactions,
        SessionService sessions) {

    /** Reads the record linearizably. */
    public CompletableFuture<Optional<RevisionsRecord>> current() {
        return transactions.lookUp(ReadConsistency.LINEARIZABLE, RevisionsRecord::read);
    }

    /** Enables the revision history, or changes its limits. */
    public CompletableFuture<Boolean> enable(Command.EnableHistory command) {
        features.requireSupport(GatedFeature.HISTORY);
        return features.enable(GatedFeature.HISTORY, command, () -> true);
    }
}
