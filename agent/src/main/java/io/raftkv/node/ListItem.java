package io.raftkv.node;

import io.raftkv.command.Bytes;
import io.raftkv.statemachine.KeyExpiry;

/**
 * @param value {@code null} when values were not asked for
 * @param end {@code null} for a key that stays
 */
public record ListItem(Bytes key, long revision, Bytes value, KeyExpiry end) {}
