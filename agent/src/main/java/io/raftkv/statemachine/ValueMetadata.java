package io.raftkv.statemachine;

import io.raftkv.command.StateHash;

/**
 * What counts of a value.
 *
 * @param bytes of key and value
 * @param hash its share of the {@link StateHash}
 * @param end {@code null} for a key that stays; no others are kept here
 */
record ValueMetadata(long revision, long bytes, StateHash hash, KeyExpiry end) {}
