package io.raftkv.api.node;

import java.util.List;

/** {@code GET /admin/wal}: the segments on this node's disk. */
public record WalResponse(long firstIndex, long lastIndex, long sizeBytes, List<WalSegmentView> segments) {}
