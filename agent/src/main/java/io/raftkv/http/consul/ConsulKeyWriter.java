package io.raftkv.http.consul;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.command.Bytes;
import io.raftkv.command.CommandResult;
import io.raftkv.command.StepFailure;
import io.raftkv.command.StepType;
import io.raftkv.command.TransactionStep;
import io.raftkv.http.Exchange;
import io.raftkv.http.codec.QueryParameters;
import java.util.List;
import java.util.Map;

/** Serves {@code PUT} and {@code DELETE /v1/kv/{key}}, each as a transaction of one step. */
record ConsulKeyWriter(TransactionParser parser, AuthorizingConsulService keys, SessionUuids uuids) {
    void put(Exchange exchange) {
        write(
                exchange,
                type(
                        exchange,
                        StepType.SET,
                        Map.of("cas", StepType.SET_IF_REVISION, "acquire", StepType.LOCK, "release", StepType.UNLOCK)),
                Bytes.wrap(exchange.body()));
    }

    void delete(Exchange exchange) {
        write(
                exchange,
                type(
                        exchange,
                        StepType.DELETE,
                        Map.of("cas", StepType.DELETE_IF_REVISION, "recurse", StepType.DELETE_PREFIX_PART)),
                Bytes.EMPTY);
    }

    private static StepType type(Exchange exchange, StepType plain, Map<String, StepType> byParameter) {
        List<String> given = byParameter.keySet().stream()
                .filter(exchange.parameters()::has)
                .sorted()
                .toList();
        if (given.size() > 1) {
            throw QueryParameters.badRequest("Conflicting flags: " + String.join(", ", given));
        }
        return given.isEmpty() ? plain : byParameter.get(given.get(0));
    }

    private void write(Exchange exchange, StepType type, Bytes value) {
        Bytes key = exchange.pathVariable();
        parser.checkKey(type, key);
        QueryParameters query = exchange.parameters();
        long session = query.text("acquire")
                .or(() -> query.text("release"))
                .map(uuids::parse)
                .orElse(TransactionStep.NO_SESSION);
        TransactionStep step =
                new TransactionStep(type, key, value, number(query, "flags"), number(query, "cas"), session);
        if (exchange.tryMarkSubmitted()) {
            submit(exchange, step);
        }
    }

    private static long number(QueryParameters query, String name) {
        return query.text(name).map(text -> ConsulRequests.unsigned(name, text)).orElse(0L);
    }

    private void submit(Exchange exchange, TransactionStep step) {
        exchange.respondWhen(keys.submit(exchange, List.of(step)), result -> {
            if (result instanceof CommandResult.Aborted aborted
                    && aborted.failures().containsValue(StepFailure.SESSION_GONE)) {
                throw new ApiException(ErrorCode.SESSION_LOST, "the session has ended or belongs to another token");
            }
            if (result instanceof CommandResult.Committed committed
                    && committed.keysLeft()
                    && !exchange.hasResponded()) {
                exchange.markPartlyApplied();
                submit(exchange, step);
            } else {
                ConsulResponses.respondBoolean(exchange, result instanceof CommandResult.Committed);
            }
        });
    }
}
