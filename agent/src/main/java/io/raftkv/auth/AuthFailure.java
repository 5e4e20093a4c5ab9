package io.raftkv.auth;

import java.util.Arrays;
import java.util.List;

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
