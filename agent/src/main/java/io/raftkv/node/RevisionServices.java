package io.raftkv.node;

import io.raftkv.command.Command;
import io.raftkv.command.StateHeader;
import io.raftkv.node.expiry.SessionService;
import io.raftkv.statemachine.RevisionsRecord;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The node's services behind the revision history and the etcd API. They also serve on a drained node, because etcd
 * clients do not retry a write on another node.
 *
 * @param applied supplies the record that this node has applied, if the history is enabled
 * @param header supplies the header of this node's state
 * @param adminWriter proposes an operator's command on the leader
 * @param usesNesting whether this node has applied a nested transaction
 */
public record RevisionServices(
        Supplier<Optional<RevisionsRecord>> applied,
        Supplier<StateHeader> header,
        Function<Command, CompletableFuture<?>> adminWriter,
        BooleanSupplier usesNesting,
        TransactionService transactions,
        SessionService sessions) {

    /** Reads the record linearizably. */
    public CompletableFuture<Optional<RevisionsRecord>> current() {
        return transactions.lookUp(ReadConsistency.LINEARIZABLE, RevisionsRecord::read);
    }

    /** Enables the revision history, or changes its limits. */
    public CompletableFuture<?> enable(Command.EnableHistory command) {
        return adminWriter.apply(command);
    }

    /** Applies an empty nested transaction, so that the cluster reports nested transactions as enabled. */
    public CompletableFuture<?> enableNesting() {
        return adminWriter.apply(Command.RangeTransaction.ENABLE_NESTING);
    }
}
