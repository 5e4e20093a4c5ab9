package io.raftkv.ctl.service.repository;

import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * Keeps files from everybody, also from whoever has all rights there. It can be extended, but neither shortened nor
 * taken back.
 */
public interface ObjectRetention {
    /** Nobody can destroy them before that time. One that is kept longer already stays so. */
    void extend(Collection<String> names, Instant until) throws IOException;

    /** Until when they are kept; without those that are not. */
    Map<String, Instant> until(Collection<String> names) throws IOException;

    /** Other contents that a small file had, and that are still kept; none where this user may not see them. */
    List<byte[]> previousVersions(String name) throws IOException;
}
