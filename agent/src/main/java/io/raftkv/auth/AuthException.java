package io.raftkv.auth;

import java.util.Arrays;
import java.util.List;

/** A request was refused. The message is for its sender, and never repeats the credentials. */
public final class AuthException extends Exception {
    /** The same for what is unknown, wrong or revoked: nobody learns which. */
    public static final String NOT_VALID = "the token is not valid";

    private static final long serialVersionUID = 1L;

    private final AuthFailure failure;

    public AuthException(AuthFailure failure, String message) {
        super(message, null, false, false); // a stranger can cause thousands a second, and nobody reads their stacks
        this.failure = failure;
    }

    static AuthException notValid() {
        return new AuthException(AuthFailure.BAD_TOKEN, NOT_VALID);
    }

    static AuthException expired() {
        return new AuthException(AuthFailure.EXPIRED, "the token has expired");
    }

    public AuthFailure failure() {
        return failure;
    }

    /** Why a request was refused. */
    public enum AuthFailure {
        /** There are no credentials, but some are needed. */
        MISSING("missing", true),
        /** The credentials were not issued here, or are damaged. */
        BAD_TOKEN("bad_token", true),
        /** The credentials have expired. */
        EXPIRED("expired", true),
        /** The credentials are valid, but their role does not allow this request. */
        FORBIDDEN("forbidden", false);

        private final String label;
        private final boolean unauthenticated;

        AuthFailure(String label, boolean unauthenticated) {
            this.label = label;
            this.unauthenticated = unauthenticated;
        }

        /** As it appears in metrics. */
        public String label() {
            return label;
        }

        /** The labels of all. */
        public static List<String> labels() {
            return Arrays.stream(values()).map(AuthFailure::label).toList();
        }

        /** Whether other credentials could help: 401 rather than 403. */
        public boolean unauthenticated() {
            return unauthenticated;
        }
    }
}
