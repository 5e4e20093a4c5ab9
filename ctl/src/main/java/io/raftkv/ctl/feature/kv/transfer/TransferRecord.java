package io.raftkv.ctl.feature.kv.transfer;

import io.raftkv.ctl.base.client.KeyTtl;
import io.raftkv.ctl.service.keys.KeyRecord;
import java.time.Duration;
import java.util.Optional;

/**
 * A key and value being imported or exported. The arrays are shared, not copied.
 *
 * @param ttl empty if the key does not expire
 * @param origin the source file or line, for messages
 */
record TransferRecord(byte[] key, byte[] value, Optional<Duration> ttl, long flags, String origin) {
    /** @param withFlags false to omit the flags, for a cluster that would reject them */
    KeyRecord toKeyRecord(boolean withFlags) {
        KeyTtl life =
                ttl.isEmpty() ? KeyTtl.PERMANENT : new KeyTtl.Timed(ttl.get().toMillis());
        return new KeyRecord(key, value, 0, life, withFlags ? flags : 0);
    }

    TransferRecord withKey(byte[] newKey) {
        return new TransferRecord(newKey, value, ttl, flags, origin);
    }
}
