package io.raftkv.http.consul;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Json;
import io.raftkv.http.codec.JsonBodyParser;
import io.raftkv.http.codec.QueryParameters;
import io.raftkv.limit.WorkingMemory;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/** Reads JSON request bodies as Go does. Invalid input causes a BAD_REQUEST or TOO_LARGE. */
final class ConsulJson {
    private static final int DEPTH_MAX = 32;
    /** Several times the longest transaction. A tree of tiny values would take 30 times the memory of its text. */
    private static final int TOKENS_MAX = 16_384;

    private static final JsonFactory PARSERS = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(DEPTH_MAX)
                    .maxTokenCount(TOKENS_MAX)
                    .maxStringLength(Integer.MAX_VALUE)
                    .build())
            .build();

    private ConsulJson() {}

    /** Parses a body. An empty body is a missing node. */
    static JsonNode parse(byte[] body, WorkingMemory memory) {
        try (JsonParser parser = PARSERS.createParser(body)) {
            return parser.nextToken() == null
                    ? MissingNode.getInstance()
                    : JsonBodyParser.bind(Json.mapper(), parser, JsonNode.class, memory);
        } catch (StreamConstraintsException e) {
            throw new ApiException(ErrorCode.TOO_LARGE, "the JSON body has too many elements or is nested too deeply");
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
        return field(object, name)
                .map(value -> ConsulRequests.unsigned(name, value.asText()))
                .orElse(0L);
    }
}
