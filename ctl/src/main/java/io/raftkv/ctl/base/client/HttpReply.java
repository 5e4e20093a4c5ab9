package io.raftkv.ctl.base.client;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpResponse;

/**
 * An HTTP response.
 *
 * @param headers the headers by lowercase name
 */
record HttpReply(int status, Map<String, String> headers, byte[] body) {
    static HttpReply of(HttpResponse head, byte[] body) {
        Map<String, String> headers = new HashMap<>();
        for (Header header : head.getHeaders()) {
            headers.put(header.getName().toLowerCase(Locale.ROOT), header.getValue());
        }
        return new HttpReply(head.getCode(), headers, body);
    }

    Optional<String> header(String lowerCaseName) {
        return Optional.ofNullable(headers.get(lowerCaseName));
    }

    /** Returns a header's value if it is a number, which may be quoted as in an ETag. */
    Optional<Long> number(String lowerCaseName) {
        try {
            return header(lowerCaseName).map(text -> Long.valueOf(text.replace("\"", "")));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    /** Returns the header that every agent sends, except while it is starting and has no cluster yet. */
    Optional<ClusterTag> clusterTag() {
        return header(ClusterTag.HEADER).flatMap(ClusterTag::parse);
    }

    HttpReply withoutBody() {
        return new HttpReply(status, headers, new byte[0]);
    }

    boolean isSuccess() {
        return status >= 200 && status < 300;
    }
}
