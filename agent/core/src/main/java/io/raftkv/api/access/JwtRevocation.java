package io.raftkv.api.access;

/** JWTs with this {@code sub} are refused unless they were issued later; under {@code denied/<name>}. */
public record JwtRevocation(String name, long beforeMs) {}
