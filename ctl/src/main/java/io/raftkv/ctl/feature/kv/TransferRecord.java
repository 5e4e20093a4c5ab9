package io.raftkv.ctl.feature.kv;

import java.time.Duration;
import java.util.Optional;

/**
 * A key and its value on the way in or out. The arrays are shared, not copied.
 *
 * @param ttl empty for a key that stays
 * @param origin where it comes from, for messages: a file, a line
 */
record TransferRecord(byte[] key, byte[] value, Optional<Duration> ttl, String origin) {}
