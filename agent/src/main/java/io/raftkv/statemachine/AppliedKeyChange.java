package io.raftkv.statemachine;

import io.raftkv.command.Bytes;

/**
 * @param previous the revision that the key had; 0 if it was absent
 * @param first whether its command changed nothing before it
 * @param value {@code null} if the key was deleted
 * @param cause {@code null} if a client made the change
 */
public record AppliedKeyChange(
        long revision, long previous, boolean first, Bytes key, Bytes value, ExpiryCause cause) {}
