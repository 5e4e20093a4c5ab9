package io.raftkv.http;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpFields;

/**
 * The forwarding node and original client address of a forwarded request. Any client can send this header. If the
 * members share a cluster token, it is trusted only from an authenticated member; otherwise it is unverified.
 *
 * @param node {@code null} if the request was not forwarded or the forwarding agent did not send the header
 * @param address {@code null} in the same cases
 */
record ForwardedBy(String node, String address) {
    static final String HEADER = "X-Raftkv-Forwarded-For";
    private static final ForwardedBy NONE = new ForwardedBy(null, null);
    private static final Pattern HEADER_PATTERN =
            Pattern.compile("by=([A-Za-z0-9._-]{1,128});for=([0-9A-Fa-f.:%a-z]{1,64})");

    static ForwardedBy of(HttpFields headers, ForwardingAuthenticator mark) {
        return mark.canVerify() && !mark.isVerifiedIn(headers) ? NONE : parse(headers.get(HEADER));
    }

    static ForwardedBy parse(String header) {
        if (header == null) {
            return NONE;
        }
        Matcher matcher = HEADER_PATTERN.matcher(header);
        return matcher.matches() ? new ForwardedBy(matcher.group(1), matcher.group(2)) : NONE;
    }

    static String header(String node, String address) {
        return "by=" + node + ";for=" + address;
    }
}
