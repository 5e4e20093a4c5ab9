package io.raftkv.auth;

/** A request was refused. The message is for its sender, and never repeats the credentials. */
public final class AuthException extends Exception {
    /** The same for what is unknown, wrong or revoked: nobody learns which. */
    public static final String INVALID_TOKEN = "the token is not valid";

    private static final long serialVersionUID = 1L;

    private final AuthFailure failure;

    public AuthException(AuthFailure failure, String message) {
        super(message, null, false, false); // a stranger can cause thousands a second, and nobody reads their stacks
        this.failure = failure;
    }

    static AuthException invalidToken() {
        return new AuthException(AuthFailure.BAD_TOKEN, INVALID_TOKEN);
    }

    static AuthException expired() {
        return new AuthException(AuthFailure.EXPIRED, "the token has expired");
    }

    public AuthFailure failure() {
        return failure;
    }
}
