package io.raftkv.api.access;

/** @param untilMs {@code null} unless a newer secret replaces it */
public record SecretHash(String sha256, long sinceMs, Long untilMs) {}
