package io.raftkv.http.consul;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Json;
import io.raftkv.command.Bytes;
import io.raftkv.command.CommandResult;
import io.raftkv.command.StepFailure;
import io.raftkv.command.StepType;
import io.raftkv.command.TransactionStep;
import io.raftkv.http.Exchange;
import io.raftkv.http.QueryParameters;
import io.raftkv.node.TransactionService;
import io.raftkv.statemachine.TransactionEvaluator;
import java.util.Base64;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Serves {@code PUT /v1/txn}. */
record ConsulTransactionEndpoint(
        TransactionSubmitter submitter, TransactionService views, SessionUuids uuids, ConsulResponses responses) {
    private static final int STEPS_MAX = 128;

    void run(Exchange exchange) {
        List<TransactionStep> steps = steps(ConsulRequests.body(exchange));
        SortedMap<Integer, String> denied = new TreeMap<>();
        for (int i = 0; i < steps.size(); i++) {
            if (!TransactionSubmitter.permits(exchange.caller(), steps.get(i))) {
                denied.put(i, "Permission denied");
            }
        }
        if (!denied.isEmpty()) {
            respondWithErrors(exchange, denied);
        } else if (steps.stream().noneMatch(step -> step.type().writes())) {
            read(exchange, steps);
        } else if (exchange.tryMarkSubmitted()) {
            exchange.respondWhen(submitter.submit(exchange, steps), result -> respond(exchange, steps, result));
        }
    }

    private void read(Exchange exchange, List<TransactionStep> steps) {
        record Outcome(CommandResult result, long revision) {}
        exchange.respondWhen(
                views.scan(
                        ConsulRequests.consistency(exchange),
                        view -> new Outcome(
                                TransactionEvaluator.read(view, steps),
                                view.header().revision())),
                outcome -> {
                    responses.addReadHeaders(exchange, outcome.revision());
                    respond(exchange, steps, outcome.result());
                });
    }

    private List<TransactionStep> steps(JsonNode body) {
        if (!body.isArray()) {
            throw QueryParameters.badRequest("the body must be a JSON array of operations");
        }
        if (body.size() > STEPS_MAX) {
            throw new ApiException(
                    ErrorCode.TOO_LARGE,
                    "Transaction contains too many operations (" + body.size() + " > " + STEPS_MAX + ")");
        }
        return body.valueStream().map(this::step).toList();
    }

    private TransactionStep step(JsonNode operation) {
        JsonNode kv = ConsulRequests.field(operation, "KV")
                .orElseThrow(() -> QueryParameters.badRequest("only KV operations are supported"));
        StepType type = type(ConsulRequests.string(kv, "Verb"));
        Bytes key = Bytes.utf8(ConsulRequests.string(kv, "Key"));
        submitter.checkKey(type, key);
        String session = ConsulRequests.string(kv, "Session");
        return new TransactionStep(
                type,
                key,
                type.setsValue() ? value(ConsulRequests.string(kv, "Value")) : Bytes.EMPTY,
                ConsulRequests.number(kv, "Flags"),
                ConsulRequests.number(kv, "Index"),
                session.isEmpty() ? TransactionStep.NO_SESSION : uuids.parse(session));
    }

    private static StepType type(String verb) {
        return switch (verb) {
            case "set" -> StepType.SET;
            case "cas" -> StepType.SET_IF_REVISION;
            case "lock" -> StepType.LOCK;
            case "unlock" -> StepType.UNLOCK;
            case "delete" -> StepType.DELETE;
            case "delete-cas" -> StepType.DELETE_IF_REVISION;
            case "delete-tree" -> StepType.DELETE_PREFIX;
            case "get" -> StepType.GET;
            case "get-or-empty" -> StepType.GET_OR_EMPTY;
            case "get-tree" -> StepType.GET_PREFIX;
            case "check-index" -> StepType.CHECK_REVISION;
            case "check-session" -> StepType.CHECK_HOLDER;
            case "check-not-exists" -> StepType.CHECK_ABSENT;
            default -> throw QueryParameters.badRequest("unknown KV verb; consul-api.md in the manual lists the verbs");
        };
    }

    /** Decodes Base64. Like Go, it ignores the line breaks that the base64 command inserts. */
    private static Bytes value(String base64) {
        try {
            return Bytes.wrap(
                    Base64.getDecoder().decode(base64.replace("\n", "").replace("\r", "")));
        } catch (IllegalArgumentException e) {
            throw QueryParameters.badRequest("Value must be Base64");
        }
    }

    private void respond(Exchange exchange, List<TransactionStep> steps, CommandResult result) {
        if (result instanceof CommandResult.Committed committed) {
            exchange.respond(200, Exchange.JSON, responses.transactionResults(committed.entries()));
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
