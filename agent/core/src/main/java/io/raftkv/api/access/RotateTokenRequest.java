package io.raftkv.api.access;

/**
 * {@code PUT /admin/tokens}.
 *
 * @param overlapMs for how long the secret before stays valid
 * @param expiresMs of the token from now on, {@code null} for never
 */
public record RotateTokenRequest(String name, String sha256, Long overlapMs, Long expiresMs) {}
