package io.raftkv.statemachine;

import java.util.ArrayList;
import java.util.List;

/**
 * The single changes that some entries made to the data space, in order, also those that a later one undid. Nothing was
 * read for them that applying did not need anyway.
 *
 * @param after the revision since which these are all changes: that of the state before, or that with which one of the
 *     entries opened an epoch
 */
public record AppliedChanges(long after, List<AppliedKeyChange> steps) {

    /** @param revision of the state between the two */
    public AppliedChanges concat(AppliedChanges next, long revision) {
        if (next.after != revision) {
            return next;
        }
        List<AppliedKeyChange> combined = new ArrayList<>(steps);
        combined.addAll(next.steps);
        return new AppliedChanges(after, combined);
    }
}
