package io.raftkv.http.consul;

import io.raftkv.http.Exchange;
import io.raftkv.http.codec.QueryParameters;
import io.raftkv.node.ReadConsistency;
import java.time.Duration;
import java.util.Optional;

/** Parses the query parameters that Consul's routes share. Invalid input causes a BAD_REQUEST. */
final class ConsulRequests {
    private static final Duration WAIT_DEFAULT = Duration.ofMinutes(5);
    private static final Duration WAIT_MAX = Duration.ofMinutes(10);

    private ConsulRequests() {}

    /** Returns a parameter's text. An empty parameter counts as absent. */
    static Optional<String> text(Exchange exchange, String name) {
        return exchange.parameters().text(name).filter(text -> !text.isEmpty());
    }

    /** Returns the index that the client already has, or 0. */
    static long knownIndex(Exchange exchange) {
        long index =
                text(exchange, "index").map(text -> unsigned("index", text)).orElse(0L);
        return index < 0 ? Long.MAX_VALUE : index;
    }

    static Duration waitTime(Exchange exchange) {
        Duration wait = text(exchange, "wait")
                .map(text -> GoDuration.parse("wait", text))
                .filter(time -> time.compareTo(Duration.ZERO) > 0)
                .orElse(WAIT_DEFAULT);
        return wait.compareTo(WAIT_MAX) > 0 ? WAIT_MAX : wait;
    }

    static ReadConsistency consistency(Exchange exchange) {
        boolean stale = exchange.parameters().has("stale");
        if (stale && exchange.parameters().has("consistent")) {
            throw QueryParameters.badRequest("stale and consistent cannot be combined");
        }
        return stale && knownIndex(exchange) == 0 ? ReadConsistency.STALE : ReadConsistency.LINEARIZABLE;
    }

    static long unsigned(String name, String text) {
        try {
            return Long.parseUnsignedLong(text);
        } catch (NumberFormatException e) {
            throw QueryParameters.badRequest(name + " must be a number from 0 to 18446744073709551615");
        }
    }
}
