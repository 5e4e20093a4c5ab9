package io.raftkv.http.consul;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.command.Bytes;
import io.raftkv.command.SessionOptions;
import io.raftkv.http.ConsulError;
import io.raftkv.http.codec.QueryParameters;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The parsed body of {@code PUT /v1/session/create}.
 *
 * @param ttl twice the requested TTL, or zero for none. Consul's sessions last that long, and Patroni relies on it: with
 *     less, a second primary could be promoted while the first still accepts writes
 */
record SessionCreateRequest(Duration ttl, String name, SessionOptions options) {
    static final String NODE_CHECK = "serfHealth";

    private static final Duration TTL_MIN = Duration.ofSeconds(1);
    private static final Duration TTL_MAX = Duration.ofHours(24);
    private static final Duration LOCK_DELAY_DEFAULT = Duration.ofSeconds(15);
    /** Smaller numbers are seconds. */
    private static final long LOCK_DELAY_NANOS_MIN = 1000;

    private static final int NAME_BYTES_MAX = 1024;

    static SessionCreateRequest parse(JsonNode body, String defaultNode, Predicate<String> isMember) {
        if (!body.isObject() && !body.isMissingNode() && !body.isNull()) {
            throw QueryParameters.badRequest("the body must be a JSON object");
        }
        requireNoChecks(body);
        String node = ConsulJson.string(body, "Node");
        if (!node.isEmpty() && !isMember.test(node)) {
            throw QueryParameters.badRequest("Node must be the ID of a cluster member");
        }
        boolean releases = switch (ConsulJson.string(body, "Behavior")) {
            case "", "release" -> true;
            case "delete" -> false;
            default -> throw QueryParameters.badRequest("Behavior must be release or delete");
        };
        String ttl = ConsulJson.string(body, "TTL");
        Duration lockDelay = ConsulJson.field(body, "LockDelay")
                .map(SessionCreateRequest::lockDelay)
                .orElse(LOCK_DELAY_DEFAULT);
        if (lockDelay.isNegative()) {
            throw QueryParameters.badRequest("LockDelay must not be negative");
        }
        return new SessionCreateRequest(
                requestedTtl(ttl).multipliedBy(2),
                truncate(ConsulJson.string(body, "Name")),
                new SessionOptions(
                        releases,
                        lockDelay.toNanos(),
                        Bytes.utf8(ttl),
                        Bytes.utf8(node.isEmpty() ? defaultNode : node)));
    }

    private static Duration requestedTtl(String text) {
        Duration ttl = text.isEmpty() ? Duration.ZERO : GoDuration.parse("TTL", text);
        if (!ttl.isZero() && (ttl.compareTo(TTL_MIN) < 0 || ttl.compareTo(TTL_MAX) > 0)) {
            throw ConsulError.verbatim("Invalid Session TTL '" + text + "', must be between 1s and 24h");
        }
        return ttl;
    }

    private static Duration lockDelay(JsonNode value) {
        if (!value.isNumber() || !value.canConvertToLong() || value.asLong() < 0) {
            return GoDuration.parse("LockDelay", value.asText());
        }
        return value.asLong() < LOCK_DELAY_NANOS_MIN
                ? Duration.ofSeconds(value.asLong())
                : Duration.ofNanos(value.asLong());
    }

    private static void requireNoChecks(JsonNode body) {
        for (String name : List.of("Checks", "NodeChecks", "ServiceChecks")) {
            Optional<JsonNode> checks = ConsulJson.field(body, name);
            if (checks.isPresent()
                    && !(checks.get().isArray()
                            && checks.get()
                                    .valueStream()
                                    .allMatch(check -> check.asText().equals(NODE_CHECK)))) {
                throw QueryParameters.badRequest(name + ": RaftKV has no health checks, so give the session a TTL");
            }
        }
    }

    private static String truncate(String name) {
        CharBuffer text = CharBuffer.wrap(name);
        StandardCharsets.UTF_8.newEncoder().encode(text, ByteBuffer.allocate(NAME_BYTES_MAX), true);
        return name.substring(0, text.position());
    }
}
