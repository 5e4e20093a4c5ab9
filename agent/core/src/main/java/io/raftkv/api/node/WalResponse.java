package io.raftkv.api.node;

import java.util.List;

/** The response to {@code GET /admin/wal}, which lists the segments on the node's disk. */
public record WalResponse(long firstIndex, long lastIndex, long sizeBytes, List<WalSegmentView> segments) {}
