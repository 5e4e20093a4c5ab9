package io.raftkv.wal;

import io.raftkv.util.Check;

/**
 * An entry in the WAL.
 *
 * @param stampMillis the leader's timestamp in epoch milliseconds for {@link WalEntryType#DATA}; 0 for other types
 * @param payload not copied, and must not be modified
 */
public record WalEntry(long term, long index, WalEntryType type, long stampMillis, byte[] payload) {
    public WalEntry {
        Check.argument(term >= 0, "term is negative: %s", term);
        Check.argument(index >= 1, "index starts at 1: %s", index);
        Check.argument(stampMillis >= 0, "stamp is negative: %s", stampMillis);
    }
}
