package io.raftkv.api.node;

public record DiskStats(long freeBytes, long totalBytes, long reserveBytes) {}
