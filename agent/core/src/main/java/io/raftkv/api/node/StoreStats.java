package io.raftkv.api.node;

public record StoreStats(long keyCount, long dataBytes, long revision, String stateHash) {}
