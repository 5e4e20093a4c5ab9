package io.raftkv.http;

import ch.qos.logback.classic.Level;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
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
        StringBuilder line = new StringBuilder(256);
        line.append("{\"time\":\"").append(Instant.now()).append('"');
        appendField(line, "request_id", exchange.requestId());
        appendField(line, "method", exchange.method());
        appendField(
                line, "route", exchange.route() == null ? "" : exchange.route().template());
        appendField(line, "caller", exchange.caller().name());
        appendField(line, "remote", exchange.connection().remoteAddress());
        line.append(",\"status\":").append(exchange.response().status());
        line.append(",\"duration_ms\":").append(nanos / 1000 / 1000.0);
        line.append(",\"request_bytes\":").append(exchange.body().length);
        line.append(",\"response_bytes\":").append(exchange.response().bytes()).append('}');
        LOG.info("{}", line);
    }

    private static void appendField(StringBuilder line, String name, String value) {
        line.append(",\"").append(name).append("\":\"");
        JsonStringEncoder.getInstance().quoteAsString(value, line);
        line.append('"');
    }
}
