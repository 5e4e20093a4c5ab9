package io.raftkv.http.consul;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.api.Json;
import io.raftkv.command.Command;
import io.raftkv.command.CommandResult;
import io.raftkv.command.KeyEntry;
import io.raftkv.command.StepFailure;
import io.raftkv.command.TransactionStep;
import io.raftkv.http.Exchange;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Serves {@code PUT /v1/txn}. */
record ConsulTransactionEndpoint(TransactionParser parser, AuthorizingConsulService keys, ConsulResponses responses) {

    void run(Exchange exchange) {
        List<TransactionStep> steps = parser.parse(ConsulJson.parse(exchange.body(), exchange.memory()));
        SortedMap<Integer, String> denied = new TreeMap<>();
        for (int i = 0; i < steps.size(); i++) {
            if (!AuthorizingConsulService.permits(exchange.caller(), steps.get(i))) {
                denied.put(i, "Permission denied");
            }
        }
        if (!denied.isEmpty()) {
            respondWithErrors(exchange, denied);
        } else if (steps.stream().noneMatch(step -> step.type().writes())) {
            read(exchange, steps);
        } else {
            write(exchange, steps);
        }
    }

    /** Reserves memory for the values before the proposal, because the state machine cannot wait for it. */
    private void write(Exchange exchange, List<TransactionStep> steps) {
        exchange.memory().charge(new Command.Transaction(steps).loadedBytesMax());
        if (exchange.tryMarkSubmitted()) {
            exchange.respondWhen(keys.submit(exchange, steps), result -> {
                if (result instanceof CommandResult.Committed committed) {
                    exchange.memory()
                            .charge(committed.entries().stream()
                                    .mapToLong(KeyEntry::sizeBytes)
                                    .sum());
                }
                respond(exchange, steps, result);
            });
        }
    }

    private void read(Exchange exchange, List<TransactionStep> steps) {
        record Outcome(CommandResult result, long revision) {}
        exchange.markReadOnly();
        exchange.respondWhen(
                keys.read(exchange, steps, ConsulRequests.consistency(exchange), Outcome::new), outcome -> {
                    responses.addLeaderHeaders(exchange);
                    exchange.response().header(ConsulResponses.indexHeader(outcome.revision()));
                    respond(exchange, steps, outcome.result());
                });
    }

    private void respond(Exchange exchange, List<TransactionStep> steps, CommandResult result) {
        if (result instanceof CommandResult.Committed committed) {
            exchange.respond(200, Exchange.JSON, responses.transactionResults(committed.entries(), exchange.memory()));
            return;
        }
        SortedMap<Integer, String> errors = new TreeMap<>();
        ((CommandResult.Aborted) result)
                .failures()
                .forEach((index, failure) ->
                        errors.put(index, "key \"" + steps.get(index).key().toUtf8() + "\": " + describe(failure)));
        respondWithErrors(exchange, errors);
    }

    private static String describe(StepFailure failure) {
        return switch (failure) {
            case KEY_ABSENT -> "the key doesn't exist";
            case KEY_EXISTS -> "the key exists";
            case OTHER_REVISION -> "the index is stale";
            case SESSION_GONE -> "invalid session";
            case HELD_BY_OTHER -> "the lock is already held";
            case NOT_HOLDER -> "failed session check: the session does not hold the lock";
            case LOCK_DELAYED -> "a lock delay is active";
            case TOO_LARGE -> "a transaction may read or delete at most 10,000 keys by prefix, and return 8 MiB";
        };
    }

    private static void respondWithErrors(Exchange exchange, SortedMap<Integer, String> errors) {
        ObjectNode body = Json.mapper().createObjectNode().putNull("Results");
        ArrayNode list = body.putArray("Errors");
        errors.forEach(
                (index, message) -> list.addObject().put("OpIndex", index).put("What", message));
        exchange.respondJson(409, body);
    }
}
