package io.raftkv.ctl.feature.operation;

import io.raftkv.ctl.base.journal.KnownOperation;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperationState;
import io.raftkv.ctl.base.journal.StoredOperation;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An operation as the {@code op} commands show it.
 *
 * @param stored the journal with the progress of other machines added, or the shared record
 * @param local whether this user has the journal
 */
record ListedOperation(StoredOperation stored, OperationState state, boolean local) {
    static ListedOperation ended(Operation operation) {
        return of(new KnownOperation(operation, operation.state(false), true), Optional.empty());
    }

    static ListedOperation of(KnownOperation known, Optional<Long> pid) {
        return new ListedOperation(
                new StoredOperation(known.id(), Optional.of(known.operation()), Optional.empty(), pid),
                known.state(),
                known.local());
    }

    /** Combines this user's journals for all contexts with the selected context's operations, newest first. */
    static List<ListedOperation> merge(List<StoredOperation> journals, List<KnownOperation> ofContext) {
        Map<String, ListedOperation> listed = new LinkedHashMap<>();
        journals.forEach(journal -> listed.put(journal.id(), new ListedOperation(journal, journal.state(), true)));
        for (KnownOperation known : ofContext) {
            listed.merge(
                    known.id(),
                    of(known, Optional.empty()),
                    (journal, shared) -> known.local() ? of(known, journal.stored.pid()) : journal);
        }
        return listed.values().stream()
                .sorted(Comparator.comparingLong(ListedOperation::begunMillis).reversed())
                .toList();
    }

    private long begunMillis() {
        return stored.operation().map(operation -> operation.begun().atMillis()).orElse(Long.MAX_VALUE);
    }
}
