package io.raftkv.api;

public record DiskStats(long freeBytes, long totalBytes, long reserveBytes) {}
