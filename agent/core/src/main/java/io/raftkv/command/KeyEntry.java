package io.raftkv.command;

/**
 * A key with its value and metadata, as a transaction returns it.
 *
 * @param holder the ID of the session that holds the key, or 0
 * @param lockCount the number of times that the key has been locked
 * @param version the number of puts since the key was created, counted only while the revision history is enabled
 */
public record KeyEntry(
        Bytes key,
        Bytes value,
        long flags,
        long holder,
        long lockCount,
        long createRevision,
        long revision,
        long version) {
    public static KeyEntry absent(Bytes key) {
        return new KeyEntry(key, Bytes.EMPTY, 0, 0, 0, 0, 0, 0);
    }

    public KeyEntry withoutValue() {
        return new KeyEntry(key, Bytes.EMPTY, flags, holder, lockCount, createRevision, revision, version);
    }

    /** Returns the size that counts toward the limits on results. It includes an allowance for the metadata. */
    public int sizeBytes() {
        return 64 + key.length() + value.length();
    }
}
