package io.raftkv.http.consul;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.Json;
import io.raftkv.command.Bytes;
import io.raftkv.http.Exchange;
import io.raftkv.http.QueryParameters;
import io.raftkv.node.ReadConsistency;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Parses the parameters and JSON fields that Consul's routes share. Invalid input causes a BAD_REQUEST. */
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
                .filter(time -> !time.isZero())
                .orElse(WAIT_DEFAULT);
        return wait.compareTo(WAIT_MAX) > 0 ? WAIT_MAX : wait;
    }

    static ReadConsistency consistency(Exchange exchange) {
        boolean stale = exchange.parameters().has("stale");
        if (stale && exchange.parameters().has("consistent")) {
            throw QueryParameters.badRequest("stale and consistent cannot be combined");
        }
        return stale ? ReadConsistency.STALE : ReadConsistency.LINEARIZABLE;
    }

    static long unsigned(String name, String text) {
        try {
            return Long.parseUnsignedLong(text);
        } catch (NumberFormatException e) {
            throw QueryParameters.badRequest(name + " must be a number from 0 to 18446744073709551615");
        }
    }

    /** Checks for a key that gives its path two consecutive slashes. Such a key cannot be read through this API. */
    static boolean hasEmptySegment(Bytes key) {
        byte previous = '/';
        for (byte next : key.unsafeArray()) {
            if (next == '/' && previous == '/') {
                return true;
            }
            previous = next;
        }
        return false;
    }

    /** Parses the body. An empty body is a missing node. */
    static JsonNode body(Exchange exchange) {
        try {
            return Json.mapper().readTree(exchange.body());
        } catch (IOException e) {
            throw QueryParameters.badRequest("the body is not valid JSON");
        }
    }

    /** Finds a field as Go does: names match in any case, and {@code null} is absent. */
    static Optional<JsonNode> field(JsonNode object, String name) {
        return object.properties().stream()
                .filter(field -> field.getKey().equalsIgnoreCase(name))
                .map(Map.Entry::getValue)
                .filter(value -> !value.isNull())
                .findFirst();
    }

    /** Returns a string field, which is empty if it is absent. */
    static String string(JsonNode object, String name) {
        Optional<JsonNode> value = field(object, name);
        if (value.isPresent() && !value.get().isTextual()) {
            throw QueryParameters.badRequest(name + " must be a string");
        }
        return value.map(JsonNode::asText).orElse("");
    }

    /** Returns an unsigned 64-bit field, which is 0 if it is absent. */
    static long number(JsonNode object, String name) {
        return field(object, name).map(value -> unsigned(name, value.asText())).orElse(0L);
    }
}
