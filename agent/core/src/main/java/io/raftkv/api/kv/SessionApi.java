package io.raftkv.api.kv;

import java.time.Duration;

/** What {@code /sessions} answers, and what answers about keys say of their lifetimes. */
public final class SessionApi {
    /** Of a key with a time to live: the seconds that it has left. */
    public static final String EXPIRES_IN = "X-Raftkv-Expires-In";
    /** Of a key that is bound to a session: its id. */
    public static final String SESSION = "X-Raftkv-Session";

    public static final Duration TTL_MIN = Duration.ofSeconds(1);
    public static final Duration SESSION_TTL_DEFAULT = Duration.ofSeconds(30);
    public static final Duration SESSION_TTL_MAX = Duration.ofMinutes(10);
    /** Of a session's name. */
    public static final int NAME_BYTES_MAX = 128;
    /** Of a {@code PUT} that waits: its body stays in memory until it is answered. */
    public static final int WAITING_VALUE_BYTES_MAX = 4096;

    private SessionApi() {}
}
