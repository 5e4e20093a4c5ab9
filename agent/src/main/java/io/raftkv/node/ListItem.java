package io.raftkv.node;

import io.raftkv.command.Bytes;
import io.raftkv.statemachine.KeyExpiry;

/**
 * One key in a listing.
 *
 * @param value {@code null} if values were not requested
 * @param expiry {@code null} if the key does not expire
 */
public record ListItem(Bytes key, long revision, Bytes value, KeyExpiry expiry, long flags) {
    public ListItem(Bytes key, long revision, Bytes value, KeyExpiry expiry) {
        this(key, revision, value, expiry, 0);
    }
}
