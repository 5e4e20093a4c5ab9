package io.raftkv.api.access;

/**
 * The request body of {@code PUT /admin/tokens}.
 *
 * @param overlapMs how long the previous secret remains valid
 * @param expiresMs the token's new expiry time; {@code null} if it never expires
 */
public record RotateTokenRequest(String name, String sha256, Long overlapMs, Long expiresMs) {}
