package io.raftkv.command;

import java.util.List;

/**
 * The result of a {@link RangeOperation}.
 *
 * @param entries the keys that were read, or the previous values if they were requested
 * @param count the number of keys in the range that was read, or the number of overwritten or deleted keys
 * @param more whether a limit ended the operation early
 */
public record RangeResult(List<KeyEntry> entries, long count, boolean more) {
    public long sizeBytes() {
        long bytes = 0;
        for (KeyEntry entry : entries) {
            bytes += entry.sizeBytes();
        }
        return bytes;
    }
}
