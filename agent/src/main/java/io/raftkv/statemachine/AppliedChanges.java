package io.raftkv.statemachine;

import java.util.ArrayList;
import java.util.List;

/**
 * The ordered changes that a sequence of entries made to the data space, including changes that were later overwritten.
 * Collecting them requires no extra reads.
 *
 * @param after the revision after which the list is complete: the previous state's revision, or the revision at which
 *     one of the entries opened an epoch
 */
public record AppliedChanges(long after, List<AppliedKeyChange> steps) {

    /**
     * Appends the next changes, or returns only those if they are not contiguous.
     *
     * @param revision the state's revision between the two lists
     */
    public AppliedChanges concat(AppliedChanges next, long revision) {
        if (next.after != revision) {
            return next;
        }
        List<AppliedKeyChange> combined = new ArrayList<>(steps);
        combined.addAll(next.steps);
        return new AppliedChanges(after, combined);
    }
}
