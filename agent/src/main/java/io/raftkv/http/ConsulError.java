package io.raftkv.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Json;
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
public record ConsulError(int status, String message) {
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

    /** Translates a native error body from this node or the leader. Returns empty for any other body. */
    static Optional<ConsulError> translate(byte[] body, boolean hasToken) {
        if (body.length == 0 || body[0] != '{') {
            return Optional.empty();
        }
        try {
            JsonNode error = Json.mapper().readTree(body);
            return error.has("code")
                    ? Optional.of(of(
                            ErrorCode.valueOf(error.get("code").asText()),
                            error.path("error").asText(),
                            hasToken))
                    : Optional.empty();
        } catch (IOException | IllegalArgumentException fromNewerLeader) {
            return Optional.of(new ConsulError(500, new String(body, StandardCharsets.UTF_8)));
        }
    }

    public byte[] body() {
        return message.getBytes(StandardCharsets.UTF_8);
    }
}
