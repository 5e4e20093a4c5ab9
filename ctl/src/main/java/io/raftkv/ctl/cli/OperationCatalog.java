package io.raftkv.ctl.cli;

import io.raftkv.ctl.base.journal.KnownOperation;
import java.io.IOException;
import java.util.List;

/** Lists the operations on the context's cluster. */
public record OperationCatalog(Invocation invocation) {
    /** Returns the operations, newest first. Sources that cannot be read are omitted. */
    public List<KnownOperation> list() {
        try {
            return OperationRunner.store(invocation.environment()).list().stream()
                    .flatMap(stored -> stored.operation().stream()
                            .map(operation -> new KnownOperation(operation, stored.state(), true)))
                    .filter(known -> known.operation()
                            .begun()
                            .context()
                            .equals(invocation.context().name()))
                    .toList();
        } catch (IOException unreadable) {
            return List.of();
        }
    }

    /**
     * Returns the next step for an interrupted operation.
     *
     * @param unreachable the nodes whose hosts do not respond
     */
    public String remedy(KnownOperation known, List<String> unreachable) {
        String next = "raftkvctl op " + (known.operation().aborting() ? "abort " : "resume ") + known.id();
        return invocation
                .kindOf(known.operation())
                .remedyWithout(known.operation(), unreachable)
                .map(remedy -> "if " + String.join(", ", unreachable) + " is permanently lost: " + remedy
                        + "; otherwise, bring the host back and run " + next)
                .orElse(next);
    }
}
