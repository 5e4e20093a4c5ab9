package io.raftkv.api;

/**
 * The body of every error answer.
 *
 * @param error for people: what, where, what would be right
 * @param code for programs, an {@link ErrorCode}
 * @param revision with {@code CONDITION_FAILED} the key's current one; with {@code COMPACTED} the oldest that a
 *     watch can begin after
 */
public record ApiError(String error, String code, String requestId, Long revision) {
    /** The answer of a port that wants TLS to a request without. */
    public static final String HTTPS_REQUIRED = "this port speaks https: call it with https:// in place of http://";
}
