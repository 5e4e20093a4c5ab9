package io.raftkv.api.node;

import java.util.List;

/**
 * The response to {@code POST /admin/compact}.
 *
 * @param warning describes {@code retained}; {@code null} if that list is empty
 * @param retained the files that may still hold deleted values
 */
public record CompactResponse(
        String nodeId,
        long freeBytesBefore,
        long freeBytesAfter,
        long durationMs,
        String warning,
        List<RetainedFiles> retained) {}
