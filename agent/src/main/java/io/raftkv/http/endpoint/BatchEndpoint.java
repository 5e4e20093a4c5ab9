package io.raftkv.http.endpoint;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.kv.BatchOperation;
import io.raftkv.api.kv.BatchOperationResult;
import io.raftkv.api.kv.BatchRequest;
import io.raftkv.api.kv.BatchResponse;
import io.raftkv.command.Bytes;
import io.raftkv.command.CommandResult;
import io.raftkv.command.ExpiryPolicy;
import io.raftkv.command.Mutation;
import io.raftkv.command.MutationResult;
import io.raftkv.http.Exchange;
import io.raftkv.node.ListItem;
import io.raftkv.node.ReadConsistency;
import io.raftkv.node.write.RequestTrace;
import io.raftkv.statemachine.StoredValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Serves {@code POST /batch}, which applies several changes atomically in one log entry. */
public final class BatchEndpoint {
    private final AuthorizingKvService kv;
    private final int keySizeBytesMax;

    public BatchEndpoint(AuthorizingKvService kv, int keySizeBytesMax) {
        this.kv = kv;
        this.keySizeBytesMax = keySizeBytesMax;
    }

    void batch(Exchange exchange) {
        BatchRequest request = exchange.json(BatchRequest.class);
        List<Mutation> mutations = mutations(request);
        BatchConditions conditions = new BatchConditions(request.conditions(), keySizeBytesMax);
        if (mutations.isEmpty() && conditions.withoutValues().isEmpty()) {
            throw new ApiException(ErrorCode.BAD_REQUEST, "the batch is empty: it needs operations or conditions");
        }
        kv.requireWritable(exchange.caller(), conditions.withoutValues(), mutations);
        Batch batch = new Batch(exchange, conditions, mutations, Boolean.TRUE.equals(request.showCurrent()));
        if (mutations.size() > 1
                && exchange.request().getHeaders().contains(BatchRequest.KEEP_HISTORY_HEADER, "true")) {
            exchange.respondWhen(kv.fitsInHistory(exchange, mutations), fits -> {
                if (!fits) {
                    throw new ApiException(
                            ErrorCode.TOO_LARGE,
                            "this batch replaces too much data for the revision history: split the batch");
                }
                attempt(batch, 1);
            });
        } else {
            attempt(batch, 1);
        }
    }

    private record Batch(
            Exchange exchange, BatchConditions conditions, List<Mutation> mutations, boolean showCurrent) {}

    private void attempt(Batch batch, int attempt) {
        Exchange exchange = batch.exchange();
        exchange.respondWhen(
                batch.conditions().resolve((key, consistency) -> read(exchange, key, consistency)),
                resolvedConditions -> {
                    if (resolvedConditions.unmet().isPresent()) {
                        reject(batch, resolvedConditions.unmet().get());
                    } else if (attempt > KeyEndpoints.ATTEMPTS_MAX) {
                        exchange.error(
                                ErrorCode.OVERLOADED,
                                "a key is changing too fast to compare its value; try again",
                                null);
                    } else if (exchange.tryMarkSubmitted()) {
                        exchange.respondWhen(
                                kv.write(
                                        exchange.caller(),
                                        resolvedConditions.conditions(),
                                        batch.mutations(),
                                        exchange.trace()),
                                result -> respond(batch, result, attempt));
                    }
                });
    }

    private void respond(Batch batch, CommandResult result, int attempt) {
        if (!(result instanceof CommandResult.ConditionFailed failed)) {
            batch.exchange().respondJson(200, response(batch.mutations(), (CommandResult.Written) result));
            return;
        }
        batch.exchange().unmarkSubmitted();
        if (batch.conditions().comparesValue(failed.index())) {
            attempt(batch, attempt + 1); // the key was written after the read, but possibly with the same value
        } else {
            reject(batch, new UnmetBatchCondition(failed.index(), failed.actualRevision()));
        }
    }

    private void reject(Batch batch, UnmetBatchCondition unmet) {
        Exchange exchange = batch.exchange();
        String message = batch.conditions().explain(unmet);
        Bytes key = batch.conditions().key(unmet.index());
        exchange.respondWhen(
                batch.showCurrent()
                        ? read(exchange, key, ReadConsistency.LINEARIZABLE)
                        : CompletableFuture.completedFuture(Optional.<StoredValue>empty()),
                stored -> exchange.conditionFailed(
                        message,
                        unmet.revision(),
                        stored.map(now -> json -> ListEndpoint.writeItem(json, ListItem.of(key, now), kv))));
    }

    private CompletableFuture<Optional<StoredValue>> read(Exchange exchange, Bytes key, ReadConsistency consistency) {
        return kv.get(exchange.caller(), key, consistency, new RequestTrace());
    }

    private List<Mutation> mutations(BatchRequest request) {
        List<Mutation> mutations = new ArrayList<>();
        if (request.operations() == null) {
            return mutations;
        }
        for (BatchOperation operation : request.operations()) {
            String field = "operations[" + mutations.size() + "]";
            if (operation == null || operation.op() == null) {
                throw badRequest(field + ".op is missing: put or delete");
            }
            Bytes key =
                    BatchFieldDecoder.key(operation.key(), operation.keyEncoding(), field + ".key", keySizeBytesMax);
            ExpiryPolicy ttl = ExpiryParameterParser.of(
                    Optional.ofNullable(operation.ttl()), Optional.ofNullable(operation.session()), field + ".%s");
            switch (operation.op()) {
                case "put" ->
                    mutations.add(new Mutation.Put(
                            key,
                            value(operation, field),
                            ttl,
                            FlagsParameterParser.of(operation.flags(), field + ".flags")));
                case "delete" -> {
                    if (operation.value() != null) {
                        throw badRequest(field + ".value is not allowed: a delete has no value");
                    }
                    if (ttl != null) {
                        throw badRequest(field + " is a delete, and cannot have a TTL or a session");
                    }
                    if (operation.flags() != null) {
                        throw badRequest(field + " is a delete, and cannot have flags");
                    }
                    mutations.add(new Mutation.Delete(key));
                }
                default -> throw badRequest(field + ".op must be put or delete");
            }
        }
        return mutations;
    }

    private static Bytes value(BatchOperation operation, String field) {
        if (operation.value() == null) {
            throw badRequest(field + ".value is missing");
        }
        return BatchFieldDecoder.bytes(operation.value(), operation.encoding(), field + ".value");
    }

    private static ApiException badRequest(String message) {
        return new ApiException(ErrorCode.BAD_REQUEST, message);
    }

    private static BatchResponse response(List<Mutation> mutations, CommandResult.Written written) {
        List<BatchOperationResult> results = new ArrayList<>(mutations.size());
        for (int i = 0; i < mutations.size(); i++) {
            MutationResult result = written.mutations().get(i);
            results.add(new BatchOperationResult(
                    mutations.get(i) instanceof Mutation.Put ? "put" : "delete", result.revision(), result.existed()));
        }
        return new BatchResponse(written.revision(), results);
    }
}
