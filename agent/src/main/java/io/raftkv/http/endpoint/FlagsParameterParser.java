package io.raftkv.http.endpoint;

import io.raftkv.api.kv.KeyFlags;
import io.raftkv.http.codec.QueryParameters;

/** Parses {@code flags}, which has the same syntax in a query and in a batch. */
final class FlagsParameterParser {
    private FlagsParameterParser() {}

    static long of(QueryParameters query) {
        return of(query.text(KeyFlags.NAME).orElse(null), "query parameter 'flags'");
    }

    /** @param text {@code null} if the request has no flags */
    static long of(String text, String name) {
        return text == null
                ? 0
                : KeyFlags.parse(text)
                        .orElseThrow(() -> QueryParameters.badRequest(name + " must be " + KeyFlags.RANGE));
    }
}
