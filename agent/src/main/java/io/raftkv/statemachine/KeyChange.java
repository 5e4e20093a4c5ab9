package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.LogPosition;

/**
 * What one mutation did to one key.
 *
 * @param position of its entry
 * @param stampMillis time of the state there
 * @param revision counter after it: that of the new value, if there is one
 * @param before {@code null} when the key was absent
 * @param after {@code null} when it was removed
 * @param cause {@code null} if a client made the change
 */
public record KeyChange(
        LogPosition position,
        long stampMillis,
        long revision,
        KeyNamespace space,
        Bytes key,
        StoredValue before,
        StoredValue after,
        ExpiryCause cause) {}
