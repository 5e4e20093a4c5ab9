package io.raftkv.api.node;

public record WalSegmentView(String file, long firstIndex, long lastIndex, long sizeBytes) {}
