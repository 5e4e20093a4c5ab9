package io.raftkv.node.bootstrap;

import java.io.IOException;
import java.util.List;

/** Persists the reasons that this data directory is fenced or suspended. */
public interface FenceStore {
    /** Replaces the stored evidence. The change is durable when the call returns. */
    void saveEvidence(List<FenceEvidence> evidence) throws IOException;
}
