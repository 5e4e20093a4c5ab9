package io.raftkv.http;

import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpHeader;

/** The HTTP headers that endpoints share with request forwarding, auditing and error responses. */
public final class ApiHeaders {
    /** Carries the number of the operation lease under which a change is requested. */
    public static final String LEASE = "X-Raftkv-Lease";

    /** With the value {@code true}, a batch fails with {@code TOO_LARGE} if it risks erasing the revision history. */
    public static final String KEEP_HISTORY = "X-Raftkv-Keep-History";

    private ApiHeaders() {}

    public static HttpField etag(long revision) {
        return new HttpField(HttpHeader.ETAG, "\"" + revision + "\"");
    }
}
