package io.raftkv.api.kv;

/**
 * One change in the revision history. The fields that it shares with {@link WatchChange} have the same meaning.
 *
 * @param index the log entry's index
 * @param timeMs the leader's timestamp of that entry
 */
public record StoredChange(
        String op,
        String key,
        String keyEncoding,
        long revision,
        Long previous,
        long index,
        long timeMs,
        String cause) {}
