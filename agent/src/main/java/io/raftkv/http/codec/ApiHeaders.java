package io.raftkv.http.codec;

import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpHeader;

/** The HTTP headers that endpoints share with request forwarding, auditing and error responses. */
public final class ApiHeaders {
    /** Carries the number of the operation lease under which a change is requested. */
    public static final String LEASE = "X-Raftkv-Lease";

    private ApiHeaders() {}

    public static HttpField etag(long revision) {
        return new HttpField(HttpHeader.ETAG, "\"" + revision + "\"");
    }
}
