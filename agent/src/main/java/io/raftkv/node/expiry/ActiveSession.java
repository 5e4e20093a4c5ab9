package io.raftkv.node.expiry;

/** @param by empty if it was opened without credentials */
public record ActiveSession(long id, String name, String by, long ttlMillis, long expiresInMillis) {}
