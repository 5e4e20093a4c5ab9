package io.raftkv.api.kv;

/**
 * What happened to one key.
 *
 * @param op {@code put} or {@code delete}
 * @param keyEncoding {@code base64} for a key that is not UTF-8
 * @param encoding {@code base64} for a value that is not UTF-8
 * @param omitted the value is too large for a watch, and has to be read
 * @param previous the revision that was replaced; absent if the key is new, and in the content after a reset
 * @param cause {@code expired} or {@code session} for a key that no client deleted
 */
public record WatchChange(
        String op,
        String key,
        String keyEncoding,
        String value,
        String encoding,
        Boolean omitted,
        long revision,
        Long previous,
        String cause) {}
