package io.raftkv.api;

public record WalSegmentView(String file, long firstIndex, long lastIndex, long sizeBytes) {}
