package io.raftkv.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ApiError;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Json;
import io.raftkv.http.codec.ApiHeaders;
import io.raftkv.http.codec.JsonBuffer;
import io.raftkv.limit.WorkingMemory;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.PreEncodedHttpField;

/** Serializes an {@link ApiError} as JSON and selects the accompanying header. */
final class ErrorBodyEncoder {
    static final String BODY_START = "{\"error\":\"";

    private static final HttpField RETRY_SOON = new PreEncodedHttpField(HttpHeader.RETRY_AFTER, "1");
    private static final HttpField BEARER =
            new PreEncodedHttpField(HttpHeader.WWW_AUTHENTICATE, "Bearer realm=\"raftkv\"");

    private ErrorBodyEncoder() {}

    static byte[] of(ApiError error) {

        return (Json.text(error) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /** Adds the field {@code current}, which can be as large as any other response. */
    static byte[] of(ApiError error, Optional<JsonBuffer.Content> current, WorkingMemory memory) {
        return JsonBuffer.encode(memory, json -> {
            json.writeStartObject();
            for (Map.Entry<String, JsonNode> field :
                    Json.mapper().<JsonNode>valueToTree(error).properties()) {
                json.writeObjectField(field.getKey(), field.getValue());
            }
            if (current.isPresent()) {
                json.writeFieldName("current");
                current.get().writeTo(json);
            }
            json.writeEndObject();
            json.writeRaw('\n');
        });
    }

    /**
     * Returns the header that accompanies an error, or {@code null} if there is none.
     *
     * @param revision the key's revision, for CONDITION_FAILED only
     */
    static HttpField headerFor(ErrorCode code, Long revision) {
        return switch (code) {
            case UNAUTHENTICATED -> BEARER;
            case OVERLOADED, RATE_LIMITED, NO_LEADER, NOT_READY, DRAINING -> RETRY_SOON;
            case CONDITION_FAILED -> revision == null || revision == 0 ? null : ApiHeaders.etag(revision);
            default -> null;
        };
    }
}
