package io.raftkv.auth;

import java.util.Arrays;
import java.util.List;

/** The reason that authentication or authorization failed. */
public enum AuthFailureReason {
    /** Required credentials are missing. */
    MISSING("missing", true),
    /** The credentials are malformed or were not issued by this cluster. */
    BAD_TOKEN("bad_token", true),
    /** The credentials have expired. */
    EXPIRED("expired", true),
    /** The credentials are valid, but their role does not allow this request. */
    FORBIDDEN("forbidden", false);

    private final String label;
    private final boolean unauthenticated;

    AuthFailureReason(String label, boolean unauthenticated) {
        this.label = label;
        this.unauthenticated = unauthenticated;
    }

    /** Returns the label used in metrics. */
    public String label() {
        return label;
    }

    public static List<String> labels() {
        return Arrays.stream(values()).map(AuthFailureReason::label).toList();
    }

    /** Returns whether the failure maps to 401 rather than 403. */
    public boolean unauthenticated() {
        return unauthenticated;
    }
}
