package io.raftkv.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Json;
import io.raftkv.http.codec.ProtocolError;
import io.raftkv.http.codec.QueryParameters;
import io.raftkv.node.cluster.LeaderTracker;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.PreEncodedHttpField;

/**
 * An error as Consul clients expect it. They match some of the words. Temporary trouble is always 500, because Patroni
 * and Vault give up their locks on 503. No error is 404, which clients take for a missing key.
 */
public record ConsulError(int status, String message) implements ProtocolError {
    public static final HttpField TEXT = new PreEncodedHttpField(HttpHeader.CONTENT_TYPE, "text/plain; charset=utf-8");

    public static ConsulError of(ErrorCode code, String message, boolean hasToken) {
        return switch (code) {
            case BAD_REQUEST, METHOD_NOT_ALLOWED, UNSUPPORTED_BODY, RATE_LIMITED, NOT_SUPPORTED ->
                new ConsulError(code.httpStatus(), message);
            case UNAUTHENTICATED ->
                new ConsulError(403, hasToken ? "ACL not found" : "Permission denied: no token was sent");
            case FORBIDDEN -> new ConsulError(403, "Permission denied: " + message);
            case TOO_LARGE -> new ConsulError(413, "Request too large: " + message);
            case UNKNOWN_PATH ->
                new ConsulError(
                        501, "RaftKV offers only /v1/kv/, /v1/session/, /v1/txn, /v1/status/ and /v1/agent/self");
            case SESSION_LOST -> new ConsulError(500, "invalid session: " + message);
            case CONFLICT -> new ConsulError(500, message);
            default -> new ConsulError(500, code + ": " + message);
        };
    }

    /** Returns an exception that reaches the client as 500 with exactly this message. */
    public static ApiException verbatim(String message) {
        return new ApiException(ErrorCode.CONFLICT, message);
    }

    /** Translates an error from this node or the leader. Returns empty if a Consul endpoint wrote the response. */
    static Optional<ConsulError> translate(int status, byte[] body, boolean hasToken) {
        String text = new String(body, StandardCharsets.UTF_8);
        if ((status == 404 || status == 409) && !text.startsWith(ErrorBodyEncoder.BODY_START)) {
            return Optional.empty();
        }
        try {
            JsonNode error = Json.mapper().readTree(text);
            return Optional.of(of(
                    ErrorCode.valueOf(error.path("code").asText()),
                    error.path("error").asText(),
                    hasToken));
        } catch (IOException | IllegalArgumentException fromProxyOrNewerLeader) {
            return Optional.of(new ConsulError(500, text));
        }
    }

    /** Replaces the native advice to read stale data with advice that fits the request's query. */
    ConsulError withAdviceFor(QueryParameters query, boolean blocking) {
        String advice;
        if (blocking) {
            advice =
                    "use ?stale without index to read this node's local state, because a blocking query needs the leader";
        } else if (query.has("stale")) {
            advice = "retry later, because even a stale read needs the leader to confirm that a key is missing";
        } else {
            advice = "use ?stale to read this node's local state";
        }
        return new ConsulError(status, message.replace(LeaderTracker.STALE_READ_ADVICE, advice));
    }

    @Override
    public HttpField contentType() {
        return TEXT;
    }

    @Override
    public byte[] body() {
        return message.getBytes(StandardCharsets.UTF_8);
    }
}
