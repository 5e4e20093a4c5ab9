package io.raftkv.http.recording;

import ch.qos.logback.classic.Level;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.api.Json;
import io.raftkv.http.Exchange;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the access log ({@code log.access}): one JSON object per request, without keys, values or secrets. */
final class AccessLog {
    static final Logger LOG = LoggerFactory.getLogger("io.raftkv.access");

    private AccessLog() {}

    /** Enables the access log regardless of {@code log.level}; only {@code log.access} controls it. */
    static void enable() {
        ((ch.qos.logback.classic.Logger) LOG).setLevel(Level.INFO);
    }

    static void write(Exchange exchange, long nanos) {
        ObjectNode line = Json.mapper()
                .createObjectNode()
                .put("time", Instant.now().toString())
                .put("request_id", exchange.requestId())
                .put("method", exchange.method())
                .put("route", exchange.route() == null ? "" : exchange.route().template())
                .put("caller", exchange.caller().name())
                .put("remote", exchange.connection().remoteAddress())
                .put("status", exchange.response().status())
                .put("duration_ms", nanos / 1000 / 1000.0)
                .put("request_bytes", exchange.body().length)
                .put("response_bytes", exchange.response().bytes());
        LOG.info("{}", Json.text(line));
    }
}
