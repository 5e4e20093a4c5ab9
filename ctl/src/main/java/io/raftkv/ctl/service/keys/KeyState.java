package io.raftkv.ctl.service.keys;

import java.util.Optional;

/** The keys at one point in a cluster's history, each with the revision and remaining TTL that it had at that point. */
public interface KeyState {
    KeyCursor list(String prefix);

    Optional<KeyRecord> get(byte[] key);
}
