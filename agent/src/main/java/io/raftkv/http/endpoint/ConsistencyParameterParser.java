package io.raftkv.http.endpoint;

import io.raftkv.http.Exchange;
import io.raftkv.http.codec.QueryParameters;
import io.raftkv.node.ReadConsistency;
import java.util.Optional;

/** Parses the {@code consistency} query parameter of read requests. */
final class ConsistencyParameterParser {
    private ConsistencyParameterParser() {}

    static ReadConsistency parse(Exchange exchange) {
        Optional<String> requested = exchange.parameters().text("consistency");
        if (requested.isEmpty() || requested.get().equals("linearizable")) {
            return ReadConsistency.LINEARIZABLE;
        }
        if (requested.get().equals("stale")) {
            return ReadConsistency.STALE;
        }
        throw QueryParameters.badRequest("query parameter 'consistency' must be linearizable or stale");
    }
}
