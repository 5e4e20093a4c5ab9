package io.raftkv.ctl.base.client;

import java.util.Map;
import java.util.Optional;

/**
 * An HTTP response.
 *
 * @param headers the headers by lowercase name
 */
record HttpReply(int status, Map<String, String> headers, byte[] body) {
    Optional<String> header(String lowerCaseName) {
        return Optional.ofNullable(headers.get(lowerCaseName));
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
