package io.raftkv.api;

public record StoreStats(long keyCount, long dataBytes, long revision, String stateHash) {}
