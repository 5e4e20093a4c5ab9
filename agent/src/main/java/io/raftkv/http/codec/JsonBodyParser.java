package io.raftkv.http.codec;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.CoercionAction;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.type.LogicalType;
import io.raftkv.api.Json;
import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.config.NameSuggester;
import io.raftkv.limit.MemoryShortage;
import io.raftkv.limit.WorkingMemory;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Parses JSON request bodies and describes parse errors. */
public final class JsonBodyParser {
    /**
     * Messages between agents, to which a newer agent may add fields. Client requests are parsed strictly, so a
     * misspelled field is an error.
     */
    private static final Set<Class<?>> LENIENT = Set.of(JoinRequest.class, PeerHello.class);

    /** Rejects duplicate fields and values of another type: 1.5 is not a revision, and neither is "1". */
    private static final ObjectMapper STRICT = strict();

    private static final String BYTE_ORDER_MARK = "\ufeff";
    private static final int NAME_LENGTH_MAX = 64;

    /** The objects that a token causes until the response is sent. A deletion in a batch has six tokens. */
    private static final int TOKEN_BYTES = 64;

    private JsonBodyParser() {}

    public static <T> T read(byte[] body, Class<T> type, WorkingMemory memory) throws IOException {
        if (body.length == 0) {
            throw new EOFException("empty");
        }
        ObjectMapper mapper = LENIENT.contains(type) ? Json.mapper() : STRICT;
        T value = bind(mapper, mapper.createParser(text(body)), type, memory);
        if (value == null) {
            throw new EOFException("null");
        }
        return value;
    }

    /** Reads a value, and closes the parser. Every token is charged, because two bytes of JSON can create an object. */
    public static <T> T bind(ObjectMapper mapper, JsonParser source, Class<T> type, WorkingMemory memory)
            throws IOException {
        try (JsonParser metered = new JsonParserDelegate(source) {
            @Override
            public JsonToken nextToken() throws IOException {
                memory.charge(TOKEN_BYTES);
                return super.nextToken();
            }
        }) {
            return mapper.readValue(metered, type);
        } catch (JsonMappingException e) {
            if (e.getCause() instanceof MemoryShortage shortage) {
                throw shortage;
            }
            throw e;
        }
    }

    /**
     * Decodes strict UTF-8 (RFC 8259, section 8.1). The JSON parser alone accepts overlong forms, which would be
     * different keys.
     */
    private static String text(byte[] body) throws CharacterCodingException {
        String text = StandardCharsets.UTF_8
                .newDecoder()
                .decode(ByteBuffer.wrap(body))
                .toString();
        return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
    }

    private static ObjectMapper strict() {
        ObjectMapper mapper = Json.mapper()
                .copy()
                .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
                .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
        for (CoercionInputShape shape :
                List.of(CoercionInputShape.Integer, CoercionInputShape.Float, CoercionInputShape.Boolean)) {
            mapper.coercionConfigFor(LogicalType.Textual).setCoercion(shape, CoercionAction.Fail);
        }
        for (CoercionInputShape shape :
                List.of(CoercionInputShape.String, CoercionInputShape.EmptyString, CoercionInputShape.Boolean)) {
            mapper.coercionConfigFor(LogicalType.Integer).setCoercion(shape, CoercionAction.Fail);
        }
        return mapper;
    }

    /** Describes the error without quoting the body, which may contain values. */
    public static String explain(IOException failure) {
        if (failure instanceof UnrecognizedPropertyException unknown) {
            List<String> known = unknown.getKnownPropertyIds().stream()
                    .map(String::valueOf)
                    .sorted()
                    .collect(Collectors.toList());
            return "unknown field '" + truncate(unknown.getPropertyName()) + "' at " + location(unknown) + ": "
                    + NameSuggester.hint(unknown.getPropertyName(), known);
        }
        if (failure instanceof JsonMappingException wrapped
                && wrapped.getCause() instanceof JsonProcessingException cause) {
            return explain(cause);
        }
        if (failure instanceof JsonMappingException mapping
                && !mapping.getPath().isEmpty()) {
            String path = mapping.getPath().stream()
                    .map(step -> step.getFieldName() == null ? "[" + step.getIndex() + "]" : step.getFieldName())
                    .collect(Collectors.joining("."));
            boolean text =
                    mapping instanceof MismatchedInputException mismatch && mismatch.getTargetType() == String.class;
            return "field '" + path + "' has the wrong type"
                    + (text ? ": it must be a string, in quotation marks" : "");
        }
        if (failure instanceof JsonParseException parse) {
            boolean duplicate = parse.getOriginalMessage().startsWith("Duplicate field");
            return (duplicate ? "a field is given twice, at " : "invalid JSON at ") + location(parse);
        }
        if (failure instanceof CharacterCodingException) {
            return "it is not UTF-8";
        }
        return failure instanceof JsonProcessingException processing
                ? "unexpected content at " + location(processing)
                : "it is empty";
    }

    private static String truncate(String name) {
        return name.length() > NAME_LENGTH_MAX ? name.substring(0, NAME_LENGTH_MAX) + "..." : name;
    }

    private static String location(JsonProcessingException failure) {
        return failure.getLocation() == null
                ? "its start"
                : "line " + failure.getLocation().getLineNr() + ", column "
                        + failure.getLocation().getColumnNr();
    }
}
