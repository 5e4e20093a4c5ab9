package io.raftkv.api.kv;

import io.raftkv.api.ErrorCode;
import java.util.List;

/**
 * One line of a {@code GET /watch} stream, or the entire response to a long poll. Absent fields are {@code null}.
 *
 * @param revision a bookmark up to which all changes have been sent; a line without one continues in the next line
 * @param reset whether the client must discard its copy; the changes up to the next bookmark are then the full contents
 * @param end the {@link ErrorCode} with which the stream ends at this line
 * @param error the human-readable message for {@code end}
 */
public record WatchLine(Long revision, Boolean reset, List<WatchChange> changes, String end, String error) {}
