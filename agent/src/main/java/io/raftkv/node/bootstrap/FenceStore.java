package io.raftkv.node.bootstrap;

import java.io.IOException;
import java.util.List;

/** Persists the reason that this data directory is fenced or suspended. Changes are durable when a call returns. */
public interface FenceStore {
    /** Fences the node permanently, until its data directory is emptied. */
    void saveFence(FenceReason kind, long byEpoch, String reportedBy) throws IOException;

    /**
     * Suspends the node until the status of the given members is resolved.
     *
     * @param members all members currently seen in a higher epoch; replaces the stored list
     */
    void saveSuspension(List<HigherEpochMember> members) throws IOException;
}
