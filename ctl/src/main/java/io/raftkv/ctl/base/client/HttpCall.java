package io.raftkv.ctl.base.client;

import java.util.Map;

/**
 * One request.
 *
 * @param target raw path and query, already percent-encoded
 * @param body empty for none; shared, not copied
 */
record HttpCall(String method, String target, Map<String, String> headers, byte[] body) {
    private static final byte[] EMPTY_BODY = new byte[0];

    static HttpCall get(String target) {
        return new HttpCall("GET", target, Map.of(), EMPTY_BODY);
    }

    /** Whether it only reads, so that repeating it changes nothing. */
    boolean isRead() {
        return method.equals("GET") || method.equals("HEAD");
    }
}
