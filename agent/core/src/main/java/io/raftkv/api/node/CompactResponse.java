package io.raftkv.api.node;

/**
 * The response to {@code POST /admin/compact}.
 *
 * @param warning names files that may still hold deleted values; {@code null} if there are none
 */
public record CompactResponse(
        String nodeId, long freeBytesBefore, long freeBytesAfter, long durationMs, String warning) {}
