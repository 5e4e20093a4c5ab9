package io.raftkv.ctl.service.repository.storage;

import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * Protects files from deletion, even by administrators. A retention period can be extended, but never shortened or
 * removed.
 */
public interface ObjectRetention {
    /** Locks the files until the given time. Longer existing locks are unchanged. */
    void extend(Collection<String> names, Instant until) throws IOException;

    /** Returns each file's lock expiry, omitting unlocked files. */
    Map<String, Instant> until(Collection<String> names) throws IOException;

    /** Returns a small file's earlier versions that are still retained, or none if this user may not read them. */
    List<byte[]> previousVersions(String name) throws IOException;
}
