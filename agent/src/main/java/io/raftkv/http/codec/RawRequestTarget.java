package io.raftkv.http.codec;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;

/**
 * An undecoded request target (RFC 9112, section 3.2). A key may contain any byte, so path normalization would conflate
 * distinct keys.
 *
 * @param path begins with {@code /}
 * @param query the query without the question mark, or {@code null} if there is none
 */
public record RawRequestTarget(String path, String query) {

    /** @throws ApiException BAD_REQUEST unless it is in origin or absolute form */
    public static RawRequestTarget parse(String target) {
        int pathStart = pathStart(target);
        if (target.indexOf('#', pathStart) >= 0) {
            throw new ApiException(ErrorCode.BAD_REQUEST, "the path contains a #: send it as %23");
        }
        int question = target.indexOf('?', pathStart);
        if (question < 0) {
            return new RawRequestTarget(target.substring(pathStart), null);
        }
        return new RawRequestTarget(target.substring(pathStart, question), target.substring(question + 1));
    }

    private static int pathStart(String target) {
        if (target.startsWith("/")) {
            return 0;
        }
        int authority = target.indexOf("://");
        String scheme = authority < 0 ? "" : target.substring(0, authority);
        int slash = authority < 0 ? -1 : target.indexOf('/', authority + 3);
        if (slash < 0 || !(scheme.equalsIgnoreCase("http") || scheme.equalsIgnoreCase("https"))) {
            throw new ApiException(ErrorCode.BAD_REQUEST, "the path must begin with /");
        }
        return slash;
    }
}
