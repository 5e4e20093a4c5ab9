package io.raftkv.http.endpoint;

import io.raftkv.api.kv.BatchCondition;
import io.raftkv.command.Bytes;
import io.raftkv.command.Condition;
import io.raftkv.http.QueryParameters;
import io.raftkv.statemachine.StoredValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The conditions of one batch. The state machine compares no values: a key whose value is named is read first, and the batch
 * then asks for the revision that was read.
 */
final class BatchConditions {
    /** Each of them costs a read of its whole value. */
    static final int VALUES_MAX = 128;

    private final List<ParsedCondition> all = new ArrayList<>();

    /** @param value {@code null} unless the key must have this one; {@code condition} is then a part of that */
    private record ParsedCondition(String name, Condition condition, Bytes value) {}

    /** @param unmet the first value that is another one; the conditions then mean nothing */
    record ResolvedConditions(List<Condition> conditions, Optional<UnmetBatchCondition> unmet) {}

    BatchConditions(List<BatchCondition> asked, int keySizeBytesMax) {
        for (BatchCondition condition : Objects.requireNonNullElse(asked, List.<BatchCondition>of())) {
            all.add(wanted(condition, "conditions[" + all.size() + "]", keySizeBytesMax));
        }
        if (all.stream().filter(wanted -> wanted.value() != null).count() > VALUES_MAX) {
            throw QueryParameters.bad(
                    "more than " + VALUES_MAX + " conditions compare a value: compare revisions instead");
        }
    }

    private static ParsedCondition wanted(BatchCondition asked, String field, int keySizeBytesMax) {
        if (asked == null
                || Stream.of(asked.revision(), asked.exists(), asked.value())
                                .filter(Objects::nonNull)
                                .count()
                        != 1
                || (asked.revision() != null && asked.revision() < 0)) {
            throw QueryParameters.bad(
                    field + ".revision must be a revision, or 0 if the key must not exist. A condition must have"
                            + " exactly one of 'revision', 'exists' and 'value'");
        }
        Bytes key = BatchEndpoint.key(asked.key(), asked.keyEncoding(), field, keySizeBytesMax);
        if (asked.value() != null) {
            Bytes value = BatchEndpoint.bytes(asked.value(), asked.encoding(), field + ".value");
            return new ParsedCondition(asked.key(), new Condition.Exists(key), value);
        }
        Condition condition = Boolean.TRUE.equals(asked.exists())
                ? new Condition.Exists(key)
                : new Condition.RevisionIs(key, Objects.requireNonNullElse(asked.revision(), 0L));
        return new ParsedCondition(asked.key(), condition, null);
    }

    /** All but the values. */
    List<Condition> withoutValues() {
        return all.stream().map(ParsedCondition::condition).toList();
    }

    /** With the revisions that the named values have now. */
    CompletableFuture<ResolvedConditions> checkable(Function<Bytes, CompletableFuture<Optional<StoredValue>>> read) {
        List<Condition> conditions = new ArrayList<>(withoutValues());
        CompletableFuture<Optional<UnmetBatchCondition>> firstUnmet =
                CompletableFuture.completedFuture(Optional.empty());
        for (int i = 0; i < all.size(); i++) {
            if (namesValue(i)) {
                int index = i;
                CompletableFuture<Optional<UnmetBatchCondition>> unmet = read.apply(key(index))
                        .thenApply(found -> {
                            long revision = found.map(StoredValue::revision).orElse(0L);
                            conditions.set(index, new Condition.RevisionIs(key(index), revision));
                            return found.map(StoredValue::value)
                                            .equals(Optional.of(all.get(index).value()))
                                    ? Optional.empty()
                                    : Optional.of(new UnmetBatchCondition(index, revision));
                        });
                firstUnmet = firstUnmet.thenCombine(unmet, (earlier, later) -> earlier.or(() -> later));
            }
        }
        return firstUnmet.thenApply(unmet -> new ResolvedConditions(conditions, unmet));
    }

    boolean namesValue(int index) {
        return all.get(index).value() != null;
    }

    Bytes key(int index) {
        return all.get(index).condition().key();
    }

    String explain(UnmetBatchCondition unmet) {
        ParsedCondition wanted = all.get(unmet.index());
        String reason = unmet.revision() == 0 ? "does not exist" : "has a different value";
        if (wanted.condition() instanceof Condition.RevisionIs expected) {
            reason = "has revision " + unmet.revision() + ", not " + expected.revision();
        }
        return "conditions[" + unmet.index() + "] is not met: key '" + wanted.name() + "' " + reason;
    }
}
