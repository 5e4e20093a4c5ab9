package io.raftkv.api.access;

/**
 * The hash and validity period of a token's secret.
 *
 * @param untilMs {@code null} unless a newer secret replaces this one
 */
public record SecretHash(String sha256, long sinceMs, Long untilMs) {}
