package io.raftkv.node;

import io.raftkv.command.Bytes;
import io.raftkv.statemachine.KeyExpiry;
import io.raftkv.statemachine.StoredValue;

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

    public static ListItem of(Bytes key, StoredValue stored) {
        return new ListItem(key, stored.revision(), stored.value(), stored.expiry(), stored.flags());
    }
}
