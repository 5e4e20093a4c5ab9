package io.raftkv.api.kv;

import java.util.List;

/**
 * The request body of {@code POST /batch/get}.
 *
 * @param keyEncoding the encoding of all keys: {@code base64}, or {@code utf8} by default
 */
public record BatchGetRequest(List<String> keys, String keyEncoding) {
    public static final String PATH = "/batch/get";
}
