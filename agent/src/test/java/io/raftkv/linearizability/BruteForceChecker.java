package io.raftkv.linearizability;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Applies the definition of linearizability directly by trying every order of a small history. It uses none of the real
 * checker's optimizations: partitioning, integer encoding, memoization and pruning.
 */
final class BruteForceChecker {
    private final List<Operation> history;
    private final boolean checksRevisions;
    private final Map<String, Long> revisions = new HashMap<>();

    BruteForceChecker(List<Operation> history, CheckMode checkMode) {
        this.history = history;
        this.checksRevisions = checkMode == CheckMode.VALUES_AND_REVISIONS;
    }

    boolean isLinearizable() {
        for (Operation operation : history) {
            if (!recordRevisions(operation)) {
                return false;
            }
        }
        return extend(history, new HashMap<>(), 0);
    }

    /** @param state the values of the keys that exist */
    private boolean extend(List<Operation> remaining, Map<String, String> state, long lastRevision) {
        if (remaining.stream().allMatch(Operation::isUnknown)) {
            return true;
        }
        for (Operation next : remaining) {
            boolean hasPredecessor = remaining.stream().anyMatch(other -> other.returned() < next.invoked());
            long lowest = bound(next, true);
            if (hasPredecessor || !isConsistent(next, state) || lowest != 0 && lowest <= lastRevision) {
                continue;
            }
            Map<String, String> after = new HashMap<>(state);
            if (!(next.outcome() instanceof Outcome.Refused) && next.request() instanceof Request.Write write) {
                write.changes().forEach(change -> {
                    if (change.value() == null) {
                        after.remove(change.key());
                    } else {
                        after.put(change.key(), change.value());
                    }
                });
            }
            List<Operation> rest = new ArrayList<>(remaining);
            rest.remove(next);
            if (extend(rest, after, Math.max(lastRevision, bound(next, false)))) {
                return true;
            }
        }
        return false;
    }

    private boolean isConsistent(Operation operation, Map<String, String> state) {
        if (operation.request() instanceof Request.Read read) {
            Outcome.Seen seen = (Outcome.Seen) operation.outcome();
            return read.keys().stream().allMatch(key -> {
                Outcome.Version version = seen.versions().get(key);
                return Objects.equals(state.get(key), version == null ? null : version.value());
            });
        }
        Request.Write write = (Request.Write) operation.request();
        if (operation.outcome() instanceof Outcome.Refused refused) {
            boolean revisionMatches = !checksRevisions
                    || refused.revision() == Outcome.Refused.UNREPORTED
                    || mayHave(refused.key(), refused.revision(), state);
            return revisionMatches
                    && write.conditions().stream()
                            .anyMatch(condition -> !certainlyHas(condition.key(), condition.revision(), state));
        }
        return write.conditions().stream().allMatch(condition -> mayHave(condition.key(), condition.revision(), state));
    }

    private boolean mayHave(String key, long revision, Map<String, String> state) {
        String value = state.get(key);
        if (revision == 0 || value == null) {
            return revision == 0 && value == null;
        }
        Long reported = revisions.get(key + "=" + value);
        return reported == null ? !revisions.containsValue(revision) : reported == revision;
    }

    private boolean certainlyHas(String key, long revision, Map<String, String> state) {
        return mayHave(key, revision, state) && (revision == 0 || revisions.containsValue(revision));
    }

    /** Returns the lowest or highest known revision that the operation wrote, or 0 if none is known. */
    private long bound(Operation operation, boolean lowest) {
        if (!checksRevisions
                || operation.outcome() instanceof Outcome.Refused
                || !(operation.request() instanceof Request.Write write)) {
            return 0;
        }
        return write.changes().stream()
                .map(change -> revisions.getOrDefault(change.key() + "=" + change.value(), 0L))
                .filter(revision -> revision > 0)
                .reduce((one, other) -> lowest ? Math.min(one, other) : Math.max(one, other))
                .orElse(0L);
    }

    private boolean recordRevisions(Operation operation) {
        Map<String, Long> reported = new HashMap<>();
        if (operation.outcome() instanceof Outcome.Seen seen) {
            seen.versions().forEach((key, version) -> reported.put(key + "=" + version.value(), version.revision()));
        } else if (operation.outcome() instanceof Outcome.Written written) {
            List<Request.Change> changes = ((Request.Write) operation.request()).changes();
            for (int i = 0; i < changes.size(); i++) {
                if (changes.get(i).value() != null) {
                    reported.put(
                            changes.get(i).key() + "=" + changes.get(i).value(),
                            written.revisions().get(i));
                }
            }
        }
        for (Map.Entry<String, Long> entry : reported.entrySet()) {
            Long before = revisions.get(entry.getKey());
            if (before == null && revisions.containsValue(entry.getValue())
                    || before != null && !before.equals(entry.getValue())) {
                return false;
            }
            revisions.put(entry.getKey(), entry.getValue());
        }
        return true;
    }
}
