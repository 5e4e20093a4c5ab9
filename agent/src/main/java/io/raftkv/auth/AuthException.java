package io.raftkv.auth;

/**
 * Signals that authentication or authorization failed. The message is returned to the client and never contains the
 * credentials.
 */
public final class AuthException extends Exception {
    /** The message for unknown, incorrect and revoked tokens alike, so that a client cannot distinguish them. */
    public static final String INVALID_TOKEN = "the token is not valid";

    private static final long serialVersionUID = 1L;

    private final AuthFailureReason failure;

    public AuthException(AuthFailureReason failure, String message) {
        // No stack trace: an unauthenticated client can trigger thousands of these per second.
        super(message, null, false, false);
        this.failure = failure;
    }

    static AuthException invalidToken() {
        return new AuthException(AuthFailureReason.BAD_TOKEN, INVALID_TOKEN);
    }

    static AuthException expired() {
        return new AuthException(AuthFailureReason.EXPIRED, "the token has expired");
    }

    public AuthFailureReason failure() {
        return failure;
    }
}
