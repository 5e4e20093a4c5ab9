package io.raftkv.api;

import java.util.Map;

/**
 * The body of every error response.
 *
 * @param error a human-readable message that says what is wrong, where, and what is expected
 * @param code a machine-readable {@link ErrorCode}
 * @param revision for {@code CONDITION_FAILED}, the key's current revision; for {@code COMPACTED}, the oldest revision
 *     that a watch can start after
 * @param details machine-readable values from the message, by name
 */
public record ApiError(String error, String code, String requestId, Long revision, Map<String, String> details) {
    /** The message that a TLS-only port returns for a plaintext request. */
    public static final String HTTPS_REQUIRED = "this port speaks https: call it with https:// in place of http://";

    public ApiError(String error, String code, String requestId, Long revision) {
        this(error, code, requestId, revision, Map.of());
    }
}
