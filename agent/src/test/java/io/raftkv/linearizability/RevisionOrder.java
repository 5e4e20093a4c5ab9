package io.raftkv.linearizability;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Checks that a write has a higher revision than every write that was acknowledged before it was invoked. All keys
 * share one revision counter, so this check spans components.
 */
final class RevisionOrder {
    private RevisionOrder() {}

    private record Acknowledged(Operation operation, long lowest, long highest) {}

    /** Describes two writes whose revisions contradict their real-time order, if there are any. */
    static Optional<String> contradiction(List<Operation> history) {
        List<Acknowledged> writes = history.stream()
                .filter(operation -> operation.outcome() instanceof Outcome.Written)
                .map(RevisionOrder::acknowledged)
                .filter(write -> write.highest() > 0)
                .toList();
        List<Acknowledged> byReturn = writes.stream()
                .sorted(Comparator.comparingLong(write -> write.operation().returned()))
                .toList();
        List<Acknowledged> byInvocation = writes.stream()
                .sorted(Comparator.comparingLong(write -> write.operation().invoked()))
                .toList();
        Acknowledged highest = null;
        int returned = 0;
        for (Acknowledged write : byInvocation) {
            while (byReturn.get(returned).operation().returned()
                    < write.operation().invoked()) {
                Acknowledged earlier = byReturn.get(returned++);
                highest = highest == null || earlier.highest() > highest.highest() ? earlier : highest;
            }
            if (highest != null && highest.highest() >= write.lowest()) {
                long origin = highest.operation().invoked();
                return Optional.of("revisions do not increase:\n"
                        + highest.operation().describe(origin) + "\n"
                        + write.operation().describe(origin));
            }
        }
        return Optional.empty();
    }

    private static Acknowledged acknowledged(Operation operation) {
        List<Long> reported = ((Outcome.Written) operation.outcome())
                .revisions().stream().filter(revision -> revision > 0).sorted().toList();
        return reported.isEmpty()
                ? new Acknowledged(operation, 0, 0)
                : new Acknowledged(operation, reported.get(0), reported.get(reported.size() - 1));
    }
}
