package io.raftkv.linearizability;

import java.util.BitSet;
import java.util.List;

/**
 * An operation encoded for the search. Keys and values are integers, value 0 means "absent", and a state is an array
 * with the value of each key.
 *
 * @param guards the conditions that must hold when the operation takes effect
 * @param denied the conditions of a rejected write, of which at least one must fail; empty for other operations
 * @param changes the operation's changes, in order
 * @param lowest the lowest revision that the operation is known to have written, or 0 if none is known or revisions are
 *     not checked
 * @param highest the highest such revision
 */
record SearchStep(
        Operation operation,
        List<SearchStep.Guard> guards,
        List<SearchStep.Guard> denied,
        List<SearchStep.Change> changes,
        long lowest,
        long highest) {

    /**
     * @param values the values that can satisfy the guard
     * @param certain whether these values definitely satisfy the guard; if false, the guard may still fail
     */
    record Guard(int key, BitSet values, boolean certain) {
        boolean mayHold(int[] state) {
            return values.get(state[key]);
        }

        boolean mayFail(int[] state) {
            return !certain || !values.get(state[key]);
        }
    }

    record Change(int key, int value) {}

    boolean isUnknown() {
        return operation.isUnknown();
    }

    /** Returns whether this step is a read or a rejected write. */
    boolean changesNothing() {
        return changes.isEmpty();
    }

    boolean mayTakeEffect(int[] state, long lastRevision) {
        if (lowest != 0 && lowest <= lastRevision) {
            return false;
        }
        for (Guard guard : guards) {
            if (!guard.mayHold(state)) {
                return false;
            }
        }
        if (denied.isEmpty()) {
            return true;
        }
        for (Guard guard : denied) {
            if (guard.mayFail(state)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the state after this step, without modifying the argument. */
    int[] after(int[] state) {
        if (changes.isEmpty()) {
            return state;
        }
        int[] after = state.clone();
        for (Change change : changes) {
            after[change.key()] = change.value();
        }
        return after;
    }

    /** Returns whether this operation's outcome may depend on {@code key} having {@code value}. */
    boolean mayNeed(int key, int value) {
        for (Guard guard : guards) {
            if (guard.key() == key && guard.values().get(value)) {
                return true;
            }
        }
        for (Guard guard : denied) {
            if (guard.key() == key) {
                return true;
            }
        }
        return false;
    }
}
