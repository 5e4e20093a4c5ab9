package io.raftkv.api.kv;

/**
 * A change to one key in a watch response.
 *
 * @param op {@code put} or {@code delete}
 * @param keyEncoding {@code base64} if the key is not UTF-8
 * @param encoding {@code base64} if the value is not UTF-8
 * @param omitted whether the value is too large for a watch and must be read separately
 * @param previous the replaced revision; absent for a new key and in the contents after a reset
 * @param cause {@code expired} or {@code session} if the key was deleted automatically
 * @param previousValue the replaced value, if requested; it is encoded or omitted by the same rules as the value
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
        String cause,
        String previousValue,
        String previousEncoding,
        Boolean previousOmitted) {}
