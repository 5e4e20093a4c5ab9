package io.raftkv.api;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/** What {@code GET /keys} and {@code POST /batch} take and answer. Single values travel as they are. */
public final class KeysApi {
    private KeysApi() {}

    /**
     * {@code GET /keys}: one page.
     *
     * @param keys strings, or with {@code values=true} objects {@code {key, value, encoding, revision}}; a key that is
     *     not UTF-8 appears percent-encoded in a string and with {@code key_encoding: "base64"} in an object
     * @param nextCursor pass it as {@code cursor} for the next page; absent on the last
     * @param percentEncoded the indexes of the percent-encoded keys; absent if there are none
     */
    public record KeysResponse(
            List<JsonNode> keys, int count, boolean hasMore, String nextCursor, List<Integer> percentEncoded) {}

    /**
     * {@code POST /batch}: all operations in order, atomically, if every condition holds.
     *
     * @param showCurrent whether a refusal shows the key whose condition failed
     */
    public record BatchRequest(List<Operation> operations, List<Condition> conditions, Boolean showCurrent) {

        /**
         * @param op {@code put} or {@code delete}
         * @param encoding of {@code value}: {@code utf8} (default) or {@code base64}
         * @param keyEncoding of {@code key}: {@code utf8} (default) or {@code base64}
         * @param ttl of a put, such as {@code 30s}
         * @param session to which a put binds its key
         */
        public record Operation(
                String op, String key, String keyEncoding, String value, String encoding, String ttl, String session) {}

        /**
         * Has one of {@code revision}, {@code exists} and {@code value}.
         *
         * @param revision that the key must have; 0 = absent
         */
        public record Condition(
                String key, String keyEncoding, Long revision, Boolean exists, String value, String encoding) {}
    }

    /** @param revision after the batch */
    public record BatchResponse(long revision, List<Result> results) {

        /** @param revision of the key after its operation; 0 after a delete */
        public record Result(String op, long revision, boolean existed) {}
    }
}
