package io.raftkv.statemachine;

import io.raftkv.command.Bytes;

/**
 * One applied change to a key.
 *
 * @param previous the key's previous revision, or 0 if the key was absent
 * @param first whether this is the command's first change
 * @param value {@code null} if the key was deleted
 * @param cause {@code null} if a client made the change
 */
public record AppliedKeyChange(
        long revision, long previous, boolean first, Bytes key, Bytes value, ExpiryCause cause) {}
