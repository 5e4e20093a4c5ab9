package io.raftkv.command;

/**
 * A key with its value and metadata, as a transaction returns it.
 *
 * @param holder the ID of the session that holds the key, or 0
 * @param lockCount the number of times that the key has been locked
 */
public record KeyEntry(
        Bytes key, Bytes value, long flags, long holder, long lockCount, long createRevision, long revision) {
    public static KeyEntry absent(Bytes key) {
        return new KeyEntry(key, Bytes.EMPTY, 0, 0, 0, 0, 0);
    }

    public KeyEntry withoutValue() {
        return new KeyEntry(key, Bytes.EMPTY, flags, holder, lockCount, createRevision, revision);
    }
}
