package io.raftkv.api.access;

/**
 * Revokes the JWTs whose {@code sub} is {@code name}, except those issued after the revocation. Stored under
 * {@code denied/<name>}.
 */
public record JwtRevocation(String name, long beforeMs) {}
