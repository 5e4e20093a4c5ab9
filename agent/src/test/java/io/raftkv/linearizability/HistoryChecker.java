package io.raftkv.linearizability;

import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Checks whether a history is linearizable, that is, whether a single copy of the data could have produced it. */
public final class HistoryChecker {
    /** The maximum number of configurations that the search may visit per component. Each takes about 100 bytes. */
    public static final long CONFIGURATIONS_MAX = 2_000_000;

    private HistoryChecker() {}

    public static Verdict check(List<Operation> history, CheckMode checkMode) {
        return check(history, checkMode, CONFIGURATIONS_MAX);
    }

    /** @param configurationsMax the search limit per component, beyond which the verdict is "undecided" */
    public static Verdict check(List<Operation> history, CheckMode checkMode, long configurationsMax) {
        WriteRevisions writeRevisions = new WriteRevisions(history);
        Optional<String> contradiction = writeRevisions.contradiction();
        if (contradiction.isEmpty() && checkMode == CheckMode.VALUES_AND_REVISIONS) {
            contradiction = RevisionOrder.contradiction(history);
        }
        if (contradiction.isPresent()) {
            return new Verdict.Violation(contradiction.get());
        }
        Collection<List<Operation>> parts = HistoryPartitioner.of(history);
        long configurations = 0;
        for (List<Operation> part : parts) {
            Component component = new Component(part, writeRevisions, checkMode);
            LinearizationSearch search = new LinearizationSearch(component, configurationsMax);
            LinearizationSearch.Result result = search.run();
            configurations += search.configurations();
            if (result == LinearizationSearch.Result.NONE) {
                return new Verdict.Violation(new Counterexample(component, search.longest()).toString());
            }
            if (result == LinearizationSearch.Result.UNDECIDED) {
                return new Verdict.Undecided("after " + configurations + " configurations of keys " + component.keys()
                        + ", " + component.definite().size() + " completed operations and "
                        + component.unknown().size() + " with an unknown outcome");
            }
        }
        return new Verdict.Linearizable(history.size(), parts.size(), configurations);
    }
}
