package io.raftkv.api;

import java.util.List;

/**
 * One line of the stream of {@code GET /watch}, or the whole answer of a long poll. What is absent is {@code null}.
 *
 * @param revision a bookmark: everything up to it was sent. A line without one belongs together with the next
 * @param reset the client throws its copy away; what follows up to the next bookmark is the whole content
 * @param end an {@link ErrorCode}: why the stream ends with this line
 * @param error the same for people
 */
public record WatchLine(Long revision, Boolean reset, List<Change> changes, String end, String error) {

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
    public record Change(
            String op,
            String key,
            String keyEncoding,
            String value,
            String encoding,
            Boolean omitted,
            long revision,
            Long previous,
            String cause) {}
}
