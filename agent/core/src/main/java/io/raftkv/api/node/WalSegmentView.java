package io.raftkv.api.node;

/** One segment file as listed by {@code GET /admin/wal}. */
public record WalSegmentView(String file, long firstIndex, long lastIndex, long sizeBytes) {}
