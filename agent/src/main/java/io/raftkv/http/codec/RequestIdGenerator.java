package io.raftkv.http.codec;

import java.security.SecureRandom;
import java.util.concurrent.atomic.AtomicLong;

/** Assigns request IDs, which correlate a client's report with the agent's log and the access log. */
public final class RequestIdGenerator {
    private static final int LENGTH_MAX = 128;
    private static final int PREFIX_BITS = 40;

    // A random part per process and a counter: unique in practice, and far cheaper than randomness per request.
    private final String prefix =
            Long.toHexString(1L << PREFIX_BITS | new SecureRandom().nextLong() >>> 64 - PREFIX_BITS)
                            .substring(1) + "-";
    private final AtomicLong next = new AtomicLong(1);

    /** Returns the client's ID, or a new ID if the client's is missing or could corrupt a log line. */
    public String resolve(String sent) {
        return sent != null && isSafeToLog(sent) ? sent : prefix + Long.toHexString(next.getAndIncrement());
    }

    private static boolean isSafeToLog(String id) {
        if (id.isEmpty() || id.length() > LENGTH_MAX) {
            return false;
        }
        for (int i = 0; i < id.length(); i++) {
            char c = id.charAt(i);
            if (c <= ' ' || c >= 0x7f || c == '"' || c == '\\') {
                return false;
            }
        }
        return true;
    }
}
