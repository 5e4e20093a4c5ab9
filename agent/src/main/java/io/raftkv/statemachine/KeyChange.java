package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.LogPosition;

/**
 * One mutation's effect on one key.
 *
 * @param position the entry's log position
 * @param stampMillis the entry's own timestamp, which an earlier leader's fast clock does not affect
 * @param revision the revision after the mutation, which is also that of the new value, if any
 * @param before {@code null} if the key was absent
 * @param after {@code null} if the key was removed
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
