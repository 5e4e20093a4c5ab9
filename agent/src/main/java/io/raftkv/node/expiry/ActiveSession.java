package io.raftkv.node.expiry;

import io.raftkv.command.SessionOptions;

/**
 * A live session and its remaining TTL.
 *
 * @param by the owner, or empty if the session was opened without credentials
 * @param ttlMillis 0 if the session never expires
 * @param options {@code null} for a session of the native API
 */
public record ActiveSession(
        long id, String name, String by, long ttlMillis, long expiresInMillis, SessionOptions options) {}
