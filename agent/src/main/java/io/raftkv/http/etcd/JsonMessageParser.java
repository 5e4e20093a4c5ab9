package io.raftkv.http.etcd;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.raftkv.api.ApiException;
import io.raftkv.http.codec.QueryParameters;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.Base64;

/**
 * Parses protobuf's JSON mapping, guided by a message's descriptor. Unknown fields are skipped, as in etcd. Unlike
 * protobuf's own {@code JsonFormat}, it builds no tree first, so it stops as soon as the {@link MessageBudget} is spent.
 */
final class JsonMessageParser {
    /** The names come from clients, so they must not accumulate in a shared table. */
    private static final JsonFactory JSON = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build();

    /** Parsing a number takes quadratic time. */
    private static final int NUMBER_LENGTH_MAX = 32;

    private final JsonParser json;
    private final MessageBudget budget = new MessageBudget();

    private JsonMessageParser(JsonParser json) {
        this.json = json;
    }

    /** Parses the first JSON value. An empty body is an empty message. */
    static Message parse(byte[] body, Message prototype) {
        try (JsonParser json = JSON.createParser(body)) {
            if (json.nextToken() == null) {
                return prototype;
            }
            if (!json.isExpectedStartObjectToken()) {
                throw QueryParameters.badRequest("the request is not a JSON object");
            }
            return new JsonMessageParser(json).message(prototype.newBuilderForType(), 0);
        } catch (IOException e) {
            // Jackson's message would quote the input, which may be a password.
            throw QueryParameters.badRequest("the request is not valid JSON");
        }
    }

    private Message message(Message.Builder message, int depth) throws IOException {
        for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
            budget.countField(depth);
            FieldDescriptor field = fieldNamed(message, name);
            if (json.nextToken() == JsonToken.VALUE_NULL || field == null) {
                json.skipChildren();
            } else if (!field.isRepeated()) {
                message.setField(field, value(message, field, depth));
            } else if (json.isExpectedStartArrayToken()) {
                while (json.nextToken() != JsonToken.END_ARRAY) {
                    budget.countField(depth);
                    message.addRepeatedField(field, value(message, field, depth));
                }
            } else {
                throw invalid(field, "an array");
            }
        }
        return message.build();
    }

    private static FieldDescriptor fieldNamed(Message.Builder message, String name) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (field.getName().equals(name) || field.getJsonName().equals(name)) {
                return field;
            }
        }
        return null;
    }

    private Object value(Message.Builder parent, FieldDescriptor field, int depth) throws IOException {
        return switch (field.getType()) {
            case MESSAGE -> {
                if (!json.isExpectedStartObjectToken()) {
                    throw invalid(field, "an object");
                }
                yield message(parent.newBuilderForField(field), depth + 1);
            }
            case BOOL -> {
                if (!json.currentToken().isBoolean()) {
                    throw invalid(field, "true or false");
                }
                yield json.getBooleanValue();
            }
            case STRING -> text(field);
            case BYTES -> UnsafeByteOperations.unsafeWrap(bytes(field));
            case INT64 -> integer(field);
            case ENUM -> constant(field);
            default -> throw new IllegalStateException("no request has a field like " + field.getFullName());
        };
    }

    private String text(FieldDescriptor field) throws IOException {
        if (!json.hasToken(JsonToken.VALUE_STRING)) {
            throw invalid(field, "a string");
        }
        return json.getText();
    }

    /** Accepts both alphabets, with or without padding and line breaks. */
    private byte[] bytes(FieldDescriptor field) throws IOException {
        String text = text(field).replace('-', '+').replace('_', '/');
        try {
            return Base64.getDecoder().decode(text.replace("\r", "").replace("\n", ""));
        } catch (IllegalArgumentException e) {
            throw invalid(field, "encoded in Base64");
        }
    }

    /** Accepts a number or a string, which JavaScript needs for large numbers. */
    private long integer(FieldDescriptor field) throws IOException {
        if (json.getTextLength() > NUMBER_LENGTH_MAX) {
            throw invalid(field, "a 64-bit integer");
        }
        try {
            return new BigDecimal(json.getText()).longValueExact();
        } catch (NumberFormatException | ArithmeticException e) {
            throw invalid(field, "a 64-bit integer");
        }
    }

    /** An unknown name is rejected, because the default would change the meaning of a comparison. */
    private EnumValueDescriptor constant(FieldDescriptor field) throws IOException {
        EnumValueDescriptor constant = json.hasToken(JsonToken.VALUE_NUMBER_INT)
                ? field.getEnumType().findValueByNumber(json.getIntValue())
                : field.getEnumType().findValueByName(json.getText());
        if (constant == null) {
            throw invalid(field, "one of " + field.getEnumType().getValues());
        }
        return constant;
    }

    private static ApiException invalid(FieldDescriptor field, String expected) {
        return QueryParameters.badRequest("field '" + field.getName() + "' must be " + expected);
    }
}
