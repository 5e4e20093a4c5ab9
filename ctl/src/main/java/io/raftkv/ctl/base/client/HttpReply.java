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

    boolean isSuccess() {
        return status >= 200 && status < 300;
    }
}
