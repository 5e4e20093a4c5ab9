package io.raftkv.api;

/**
 * The body of every error response.
 *
 * @param error a human-readable message that says what is wrong, where, and what is expected
 * @param code a machine-readable {@link ErrorCode}
 * @param revision for {@code CONDITION_FAILED}, the key's current revision; for {@code COMPACTED}, the oldest revision
 *     that a watch can start after
 */
public record ApiError(String error, String code, String requestId, Long revision) {
    /** The message that a TLS-only port returns for a plaintext request. */
    public static final String HTTPS_REQUIRED = "this port speaks https: call it with https:// in place of http://";
}
