package io.raftkv.ctl.service.keys;

import java.util.Iterator;
import java.util.Optional;

/** Iterates over keys in ascending unsigned byte order. */
public interface KeyCursor {
    /** Returns the next key, or empty at the end. */
    Optional<KeyRecord> next();

    /** Returns a cursor over at most one key. */
    static KeyCursor of(Optional<KeyRecord> key) {
        Iterator<KeyRecord> remaining = key.stream().iterator();
        return () -> remaining.hasNext() ? Optional.of(remaining.next()) : Optional.empty();
    }
}
