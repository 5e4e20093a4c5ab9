package io.raftkv.auth;

import java.util.List;

/**
 * Signals that authentication or authorization failed. The message is returned to the client and never contains the
 * credentials.
 */
public final class AuthException extends Exception {
    /** The message for unknown, incorrect and revoked tokens alike, so that a client cannot distinguish them. */
    public static final String INVALID_TOKEN = "the token is not valid";

    private static final long serialVersionUID = 1L;

    private final AuthFailureReason failure;
    private final String credentialName;

    public AuthException(AuthFailureReason failure, String message) {
        this(failure, message, null);
    }

    private AuthException(AuthFailureReason failure, String message, String credentialName) {
        // No stack trace: an unauthenticated client can trigger thousands of these per second.
        super(message, null, false, false);
        this.failure = failure;
        this.credentialName = credentialName;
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

    /** @param name the name of the revoked or expired credential, or {@code null} if it is unknown */
    AuthException attributedTo(String name) {
        return new AuthException(failure, getMessage(), name);
    }

    /** Returns the caller to log, which has no permissions. Its name must not be sent to the client. */
    public Caller rejectedCaller() {
        return credentialName == null
                ? Caller.ANONYMOUS
                : new Caller(credentialName, CallerKind.NONE, List.of(), null, false);
    }
}
