package io.raftkv.ctl.base.client;

import io.raftkv.api.kv.BatchGetRequest;
import java.util.Map;

/**
 * An HTTP request.
 *
 * @param target the percent-encoded path and query
 * @param body the body, or an empty array for none; it is not copied
 */
record HttpCall(String method, String target, Map<String, String> headers, byte[] body) {
    private static final byte[] EMPTY_BODY = new byte[0];

    /** A cheap request that needs no token, and whose response identifies the server. */
    static final HttpCall PROBE = get("/version");

    static HttpCall get(String target) {
        return new HttpCall("GET", target, Map.of(), EMPTY_BODY);
    }

    /** Returns whether the request is read-only and therefore safe to retry. */
    boolean isRead() {
        return method.equals("GET") || target.startsWith(BatchGetRequest.PATH);
    }
}
