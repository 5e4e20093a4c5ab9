package io.raftkv.api.node;

/** The disk space statistics in {@code GET /stats}. */
public record DiskStats(long freeBytes, long totalBytes, long reserveBytes) {}
