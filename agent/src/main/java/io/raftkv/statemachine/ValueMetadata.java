package io.raftkv.statemachine;

import io.raftkv.command.StateHash;

/**
 * The metadata needed to overwrite or delete a stored value.
 *
 * @param bytes the combined size of the key and value
 * @param hash the value's contribution to the {@link StateHash}
 * @param expiry {@code null} for a key that does not expire; only such keys are cached
 */
record ValueMetadata(long revision, long bytes, StateHash hash, KeyExpiry expiry) {}
