package io.raftkv.api.kv;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/**
 * One page of results from {@code GET /keys}.
 *
 * @param keys strings, or {@code {key, value, encoding, revision}} objects if {@code values=true}; a key that is not
 *     UTF-8 is percent-encoded in a string, and has {@code key_encoding: "base64"} in an object
 * @param nextCursor the {@code cursor} for the next page; absent on the last page
 * @param percentEncoded the indexes of the percent-encoded keys; absent if there are none
 * @param revision the revision at which the page was read; 0 if the range cannot contain a key
 */
public record KeysResponse(
        List<JsonNode> keys,
        int count,
        boolean hasMore,
        String nextCursor,
        List<Integer> percentEncoded,
        long revision) {
    /** Carries the revision of a response to {@code GET /export}. */
    public static final String REVISION_HEADER = "X-Raftkv-Revision";
}
