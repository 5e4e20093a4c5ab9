package io.raftkv.api.kv;

import java.time.Duration;

/** The headers and limits for {@code /sessions} and key TTLs. */
public final class SessionApi {
    /** The response header that gives a key's remaining TTL in seconds. */
    public static final String EXPIRES_IN = "X-Raftkv-Expires-In";
    /** The response header that gives the ID of the session that a key is attached to. */
    public static final String SESSION = "X-Raftkv-Session";
    /** The response header that gives the ID of the session that holds a key, if the key outlives that session. */
    public static final String HOLDER = "X-Raftkv-Holder";

    public static final Duration TTL_MIN = Duration.ofSeconds(1);
    public static final Duration SESSION_TTL_DEFAULT = Duration.ofSeconds(30);
    public static final Duration SESSION_TTL_MAX = Duration.ofMinutes(10);
    /** The maximum length of a session's name. */
    public static final int NAME_BYTES_MAX = 128;
    /** The maximum value size of a waiting {@code PUT}, whose body stays in memory until the response is sent. */
    public static final int WAITING_VALUE_BYTES_MAX = 4096;

    private SessionApi() {}
}
