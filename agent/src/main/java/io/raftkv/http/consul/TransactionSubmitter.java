package io.raftkv.http.consul;

import io.raftkv.command.CommandResult;
import io.raftkv.command.StepType;
import io.raftkv.command.TransactionStep;
import io.raftkv.http.Exchange;
import io.raftkv.http.endpoint.InstrumentedKvService;
import io.raftkv.metrics.StorageOperation;
import io.raftkv.node.TransactionService;
import io.raftkv.node.expiry.SessionService;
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
                operation(steps), List.of(), exchange.trace(), () -> transactions.transact(steps, exchange.trace()));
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
