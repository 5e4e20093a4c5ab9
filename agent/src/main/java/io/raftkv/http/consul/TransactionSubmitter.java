package io.raftkv.http.consul;

import io.raftkv.command.Command;
import io.raftkv.command.CommandResult;
import io.raftkv.command.KeyRange;
import io.raftkv.command.RangeOperation;
import io.raftkv.command.StepType;
import io.raftkv.command.TransactionStep;
import io.raftkv.http.Exchange;
import io.raftkv.http.endpoint.InstrumentedKvService;
import io.raftkv.metrics.StorageOperation;
import io.raftkv.node.ReadConsistency;
import io.raftkv.node.TransactionService;
import io.raftkv.node.expiry.SessionService;
import io.raftkv.node.write.RequestTrace;
import io.raftkv.statemachine.RevisionsRecord;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Proposes a client's transaction steps and records the operation metrics. */
record TransactionSubmitter(TransactionService transactions, SessionService sessions, InstrumentedKvService metrics) {

    /** Proposes authorized steps. A session of another token is treated as a session that has ended. */
    CompletableFuture<CommandResult> submit(Exchange exchange, List<TransactionStep> steps) {
        Set<Long> locking = steps.stream()
                .filter(TransactionSubmitter::usesLock)
                .map(TransactionStep::session)
                .collect(Collectors.toSet());
        if (locking.isEmpty()) {
            return propose(exchange, steps);
        }
        return sessions.usable(exchange.caller(), locking)
                .thenCompose(usable -> propose(
                        exchange,
                        steps.stream()
                                .map(step -> usesLock(step) && !usable.contains(step.session())
                                        ? step.withoutSession()
                                        : step)
                                .toList()));
    }

    private static boolean usesLock(TransactionStep step) {
        return step.type() == StepType.LOCK || step.type() == StepType.UNLOCK;
    }

    private CompletableFuture<CommandResult> propose(Exchange exchange, List<TransactionStep> steps) {
        return metrics.recordWrite(
                operation(steps),
                List.of(),
                exchange.trace(),
                () -> steps.get(0).type() == StepType.DELETE_PREFIX_PART
                        ? deletePart(steps.get(0), exchange.trace())
                        : transactions.transact(steps, exchange.trace()));
    }

    /**
     * Deletes the next part of a prefix. The step does not limit the size of the deleted values, which the revision history
     * copies. A cluster with that history therefore uses a range deletion, which does.
     */
    private CompletableFuture<CommandResult> deletePart(TransactionStep step, RequestTrace trace) {
        Command deletion =
                Command.RangeTransaction.of(new RangeOperation.Delete(KeyRange.prefix(step.key()), false, true));
        return transactions
                .lookUp(ReadConsistency.STALE, RevisionsRecord::read)
                .thenCompose(history -> history.isEmpty()
                        ? transactions.transact(List.of(step), trace)
                        : transactions.propose(deletion, false, trace).thenApply(TransactionSubmitter::asCommitted));
    }

    private static CommandResult asCommitted(CommandResult deletion) {
        CommandResult.Branched part = (CommandResult.Branched) deletion;
        return new CommandResult.Committed(
                List.of(),
                0,
                0,
                part.deletes(),
                part.results().orElseThrow().get(0).more());
    }

    /** Classifies steps like native writes, so a check followed by a write of one key is a compare-and-swap. */
    private static StorageOperation operation(List<TransactionStep> steps) {
        StepType last = steps.get(steps.size() - 1).type();
        if (steps.size() > 2 || last.coversPrefix()) {
            return StorageOperation.BATCH;
        }
        if (steps.size() == 2) {
            return steps.get(0).type().writes() ? StorageOperation.BATCH : StorageOperation.CAS;
        }
        return switch (last) {
            case SET -> StorageOperation.PUT;
            case DELETE -> StorageOperation.DELETE;
            default -> StorageOperation.CAS;
        };
    }
}
