package io.raftkv.api.kv;

import io.raftkv.api.ErrorCode;
import java.util.List;

/**
 * One line of the stream of {@code GET /watch}, or the whole answer of a long poll. What is absent is {@code null}.
 *
 * @param revision a bookmark: everything up to it was sent. A line without one belongs together with the next
 * @param reset the client throws its copy away; what follows up to the next bookmark is the whole content
 * @param end an {@link ErrorCode}: why the stream ends with this line
 * @param error the same for people
 */
public record WatchLine(Long revision, Boolean reset, List<WatchChange> changes, String end, String error) {}
