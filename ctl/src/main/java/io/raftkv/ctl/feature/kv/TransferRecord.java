package io.raftkv.ctl.feature.kv;

import java.time.Duration;
import java.util.Optional;

/**
 * A key and value being imported or exported. The arrays are shared, not copied.
 *
 * @param ttl empty if the key does not expire
 * @param origin the source file or line, for messages
 */
record TransferRecord(byte[] key, byte[] value, Optional<Duration> ttl, long flags, String origin) {
    TransferRecord withKey(byte[] newKey) {
        return new TransferRecord(newKey, value, ttl, flags, origin);
    }
}
