package io.raftkv.node.expiry;

/**
 * A live session and its remaining TTL.
 *
 * @param by the owner, or empty if the session was opened without credentials
 */
public record ActiveSession(long id, String name, String by, long ttlMillis, long expiresInMillis) {}
