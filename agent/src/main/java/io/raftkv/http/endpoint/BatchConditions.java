package io.raftkv.http.endpoint;

import io.raftkv.api.kv.BatchCondition;
import io.raftkv.command.Bytes;
import io.raftkv.command.Condition;
import io.raftkv.http.codec.QueryParameters;
import io.raftkv.node.ReadConsistency;
import io.raftkv.statemachine.StoredValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * The conditions of one batch. The state machine does not compare values, so a value condition is resolved by reading
 * the key first and then requiring the revision that was read.
 */
final class BatchConditions {
    /** The maximum number of value conditions. Each requires reading an entire value. */
    static final int VALUES_MAX = 128;

    private final List<ParsedCondition> parsedConditions = new ArrayList<>();

    /**
     * A validated condition.
     *
     * @param value the required value, or {@code null} if there is none; if set, {@code condition} is only part of the
     *     check
     */
    private record ParsedCondition(String name, Condition condition, Bytes value) {}

    /**
     * Conditions that the state machine can evaluate.
     *
     * @param unmet the first value mismatch; if present, the conditions are meaningless
     */
    record ResolvedConditions(List<Condition> conditions, Optional<UnmetBatchCondition> unmet) {}

    BatchConditions(List<BatchCondition> requested, int keySizeBytesMax) {
        for (BatchCondition condition : Objects.requireNonNullElse(requested, List.<BatchCondition>of())) {
            parsedConditions.add(parsed(condition, "conditions[" + parsedConditions.size() + "]", keySizeBytesMax));
        }
        if (parsedConditions.stream().filter(parsed -> parsed.value() != null).count() > VALUES_MAX) {
            throw QueryParameters.badRequest(
                    "more than " + VALUES_MAX + " conditions compare a value: compare revisions instead");
        }
    }

    private static ParsedCondition parsed(BatchCondition requested, String field, int keySizeBytesMax) {
        if (requested == null
                || Stream.of(requested.revision(), requested.exists(), requested.value())
                                .filter(Objects::nonNull)
                                .count()
                        != 1
                || (requested.revision() != null && requested.revision() < 0)) {
            throw QueryParameters.badRequest(
                    field + ".revision must be a revision, or 0 if the key must not exist. A condition must have"
                            + " exactly one of 'revision', 'exists' and 'value'");
        }
        Bytes key = BatchFieldDecoder.key(requested.key(), requested.keyEncoding(), field + ".key", keySizeBytesMax);
        if (requested.value() != null) {
            Bytes value = BatchFieldDecoder.bytes(requested.value(), requested.encoding(), field + ".value");
            return new ParsedCondition(requested.key(), new Condition.Exists(key), value);
        }
        Condition condition = Boolean.TRUE.equals(requested.exists())
                ? new Condition.Exists(key)
                : new Condition.RevisionIs(key, Objects.requireNonNullElse(requested.revision(), 0L));
        return new ParsedCondition(requested.key(), condition, null);
    }

    /** Returns the conditions without their value comparisons. */
    List<Condition> withoutValues() {
        return parsedConditions.stream().map(ParsedCondition::condition).toList();
    }

    /**
     * Reads the compared values and replaces each value condition with the key's current revision. The keys are read one
     * at a time, so that a batch takes only one place in the read queue. Only the first read must wait for the leader.
     */
    CompletableFuture<ResolvedConditions> resolve(
            BiFunction<Bytes, ReadConsistency, CompletableFuture<Optional<StoredValue>>> read) {
        List<Condition> conditions = new ArrayList<>(withoutValues());
        CompletableFuture<Optional<UnmetBatchCondition>> firstUnmet =
                CompletableFuture.completedFuture(Optional.empty());
        ReadConsistency next = ReadConsistency.LINEARIZABLE;
        for (int i = 0; i < parsedConditions.size(); i++) {
            if (comparesValue(i)) {
                int index = i;
                ReadConsistency consistency = next;
                next = ReadConsistency.STALE;
                firstUnmet = firstUnmet.thenCompose(unmet -> unmet.isPresent()
                        ? CompletableFuture.completedFuture(unmet)
                        : read.apply(key(index), consistency).thenApply(stored -> compare(index, stored, conditions)));
            }
        }
        return firstUnmet.thenApply(unmet -> new ResolvedConditions(conditions, unmet));
    }

    private Optional<UnmetBatchCondition> compare(int index, Optional<StoredValue> stored, List<Condition> conditions) {
        long revision = stored.map(StoredValue::revision).orElse(0L);
        conditions.set(index, new Condition.RevisionIs(key(index), revision));
        return stored.map(StoredValue::value)
                        .equals(Optional.of(parsedConditions.get(index).value()))
                ? Optional.empty()
                : Optional.of(new UnmetBatchCondition(index, revision));
    }

    boolean comparesValue(int index) {
        return parsedConditions.get(index).value() != null;
    }

    Bytes key(int index) {
        return parsedConditions.get(index).condition().key();
    }

    String explain(UnmetBatchCondition unmet) {
        ParsedCondition parsed = parsedConditions.get(unmet.index());
        String reason = unmet.revision() == 0 ? "does not exist" : "has a different value";
        if (parsed.condition() instanceof Condition.RevisionIs expected) {
            reason = "has revision " + unmet.revision() + ", not " + expected.revision();
        }
        return "conditions[" + unmet.index() + "] is not met: key '" + parsed.name() + "' " + reason;
    }
}
