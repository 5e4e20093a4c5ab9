package io.raftkv.node.bootstrap;

import java.io.IOException;
import java.util.List;

/** Remembers, over restarts, why this data directory must stay silent. Everything is durable when a call returns. */
public interface FenceStore {
    /** For good, until the data directory is emptied. */
    void saveFence(FenceReason kind, long byEpoch, String reportedBy) throws IOException;

    /**
     * Until it is clear what became of them.
     *
     * @param members all that are seen in a higher epoch now, instead of those remembered so far
     */
    void saveSuspension(List<HigherEpochMember> members) throws IOException;
}
