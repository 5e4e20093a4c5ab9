package io.raftkv.http;

/** The paths that request dispatch treats differently from other routes. */
final class RoutePaths {
    /** Only agents ask this. */
    static final String HELLO = "/cluster/hello";

    static final String WATCH = "/watch";
    static final String SESSIONS = "/sessions";

    private RoutePaths() {}
}
