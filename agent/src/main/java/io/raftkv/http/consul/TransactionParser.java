package io.raftkv.http.consul;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.command.Bytes;
import io.raftkv.command.StepType;
import io.raftkv.command.TransactionStep;
import io.raftkv.http.codec.QueryParameters;
import io.raftkv.http.endpoint.KeySizeValidator;
import java.util.Base64;
import java.util.List;

/** Converts the body of {@code PUT /v1/txn} to transaction steps, and validates their keys. */
record TransactionParser(SessionUuids uuids, int keySizeBytesMax) {
    private static final int STEPS_MAX = 128;

    List<TransactionStep> parse(JsonNode body) {
        if (!body.isArray()) {
            throw QueryParameters.badRequest("the body must be a JSON array of operations");
        }
        if (body.size() > STEPS_MAX) {
            throw new ApiException(
                    ErrorCode.TOO_LARGE,
                    "Transaction contains too many operations (" + body.size() + " > " + STEPS_MAX + ")");
        }
        return body.valueStream().map(this::step).toList();
    }

    private TransactionStep step(JsonNode operation) {
        JsonNode kv = ConsulJson.field(operation, "KV")
                .orElseThrow(() -> QueryParameters.badRequest("only KV operations are supported"));
        StepType type = type(ConsulJson.string(kv, "Verb"));
        String name = ConsulJson.string(kv, "Key");
        Bytes key = Bytes.utf8(name);
        if (!key.toUtf8().equals(name)) {
            throw QueryParameters.badRequest("Key must be valid Unicode");
        }
        checkKey(type, key);
        String session = ConsulJson.string(kv, "Session");
        return new TransactionStep(
                type,
                key,
                type.setsValue() ? value(ConsulJson.string(kv, "Value")) : Bytes.EMPTY,
                ConsulJson.number(kv, "Flags"),
                ConsulJson.number(kv, "Index"),
                session.isEmpty() ? TransactionStep.NO_SESSION : uuids.parse(session));
    }

    private static StepType type(String verb) {
        return switch (verb) {
            case "set" -> StepType.SET;
            case "cas" -> StepType.SET_IF_REVISION;
            case "lock" -> StepType.LOCK;
            case "unlock" -> StepType.UNLOCK;
            case "delete" -> StepType.DELETE;
            case "delete-cas" -> StepType.DELETE_IF_REVISION;
            case "delete-tree" -> StepType.DELETE_PREFIX;
            case "get" -> StepType.GET;
            case "get-or-empty" -> StepType.GET_OR_EMPTY;
            case "get-tree" -> StepType.GET_PREFIX;
            case "check-index" -> StepType.CHECK_REVISION;
            case "check-session" -> StepType.CHECK_HOLDER;
            case "check-not-exists" -> StepType.CHECK_ABSENT;
            default -> throw QueryParameters.badRequest("unknown KV verb; consul-api.md in the manual lists the verbs");
        };
    }

    /** Decodes Base64. Like Go, it ignores the line breaks that the base64 command inserts. */
    private static Bytes value(String base64) {
        try {
            return Bytes.wrap(
                    Base64.getDecoder().decode(base64.replace("\n", "").replace("\r", "")));
        } catch (IllegalArgumentException e) {
            throw QueryParameters.badRequest("Value must be Base64");
        }
    }

    /** @throws ApiException if the key is missing or too long, or a value would be stored where no GET can reach it */
    void checkKey(StepType type, Bytes key) {
        KeySizeValidator.check(key, keySizeBytesMax);
        if (key.isEmpty() && !type.coversPrefix()) {
            throw QueryParameters.badRequest("Missing key name");
        }
        if (type.setsValue() && hasEmptySegment(key)) {
            throw QueryParameters.badRequest("a key must not begin with / or contain //");
        }
    }

    /** Checks for a key that gives its path two consecutive slashes. A GET of that path is redirected. */
    private static boolean hasEmptySegment(Bytes key) {
        byte previous = '/';
        for (byte next : key.unsafeArray()) {
            if (next == '/' && previous == '/') {
                return true;
            }
            previous = next;
        }
        return false;
    }
}
