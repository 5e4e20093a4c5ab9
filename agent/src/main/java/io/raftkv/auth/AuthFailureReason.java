package io.raftkv.auth;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** The reason that authentication or authorization failed. */
public enum AuthFailureReason {
    /** Required credentials are missing. */
    MISSING,
    /** The credentials are malformed or were not issued by this cluster. */
    BAD_TOKEN,
    /** The credentials have expired. */
    EXPIRED,
    /** The credentials are valid, but their role does not allow this request. */
    FORBIDDEN;

    /** Returns the label used in metrics. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    public static List<String> labels() {
        return Arrays.stream(values()).map(AuthFailureReason::label).toList();
    }

    /** Returns whether the failure maps to 401 rather than 403. */
    public boolean unauthenticated() {
        return this != FORBIDDEN;
    }
}
