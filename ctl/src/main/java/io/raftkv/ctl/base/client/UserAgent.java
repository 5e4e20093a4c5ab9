package io.raftkv.ctl.base.client;

/** The {@code User-Agent} header that identifies requests from raftkvctl. */
public final class UserAgent {
    public static final String VALUE = "raftkvctl";

    private UserAgent() {}
}
