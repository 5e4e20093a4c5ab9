package io.raftkv.http;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.KeysApi.BatchRequest;
import io.raftkv.api.KeysApi.BatchResponse;
import io.raftkv.command.Bytes;
import io.raftkv.command.Command.Condition;
import io.raftkv.command.Command.Mutation;
import io.raftkv.command.CommandResult;
import io.raftkv.http.KeyEndpoints.KeySize;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/** {@code POST /batch}: many changes in one log entry, all or none. */
final class BatchEndpoint {
    private final KvAccess kv;
    private final int keySizeBytesMax;

    BatchEndpoint(KvAccess kv, int keySizeBytesMax) {
        this.kv = kv;
        this.keySizeBytesMax = keySizeBytesMax;
    }

    void batch(Exchange exchange) {
        BatchRequest request = exchange.json(BatchRequest.class);
        List<Mutation> mutations = mutations(request);
        List<Condition> conditions = conditions(request);
        if (mutations.isEmpty() && conditions.isEmpty()) {
            throw new ApiException(ErrorCode.BAD_REQUEST, "the batch is empty: it needs operations or conditions");
        }
        if (!exchange.handOver()) {
            return;
        }
        exchange.answerWhen(kv.as(exchange.caller()).write(conditions, mutations, exchange.trace()), result -> {
            if (result instanceof CommandResult.ConditionFailed failed) {
                conditionFailed(exchange, request, failed);
            } else {
                exchange.answerJson(200, response(mutations, (CommandResult.Written) result));
            }
        });
    }

    private List<Mutation> mutations(BatchRequest request) {
        List<Mutation> mutations = new ArrayList<>();
        if (request.operations() == null) {
            return mutations;
        }
        for (BatchRequest.Operation operation : request.operations()) {
            String field = "operations[" + mutations.size() + "]";
            if (operation == null || operation.op() == null) {
                throw bad(field + ".op is missing: put or delete");
            }
            Bytes key = key(operation.key(), operation.keyEncoding(), field);
            switch (operation.op()) {
                case "put" -> mutations.add(new Mutation.Put(key, value(operation, field)));
                case "delete" -> {
                    if (operation.value() != null) {
                        throw bad(field + ".value is not allowed: a delete has no value");
                    }
                    mutations.add(new Mutation.Delete(key));
                }
                default -> throw bad(field + ".op must be put or delete");
            }
        }
        return mutations;
    }

    private static Bytes value(BatchRequest.Operation operation, String field) {
        if (operation.value() == null) {
            throw bad(field + ".value is missing");
        }
        return bytes(operation.value(), operation.encoding(), field + ".value");
    }

    private List<Condition> conditions(BatchRequest request) {
        List<Condition> conditions = new ArrayList<>();
        if (request.conditions() == null) {
            return conditions;
        }
        for (BatchRequest.Condition condition : request.conditions()) {
            String field = "conditions[" + conditions.size() + "]";
            if (condition == null || condition.revision() == null || condition.revision() < 0) {
                throw bad(field + ".revision must be a revision, or 0 if the key must not exist");
            }
            conditions.add(new Condition.RevisionIs(
                    key(condition.key(), condition.keyEncoding(), field), condition.revision()));
        }
        return conditions;
    }

    private Bytes key(String text, String encoding, String field) {
        if (text == null || text.isEmpty()) {
            throw bad(field + ".key is missing");
        }
        Bytes key = bytes(text, encoding, field + ".key");
        if (key.isEmpty()) {
            throw bad(field + ".key is empty");
        }
        KeySize.check(key, keySizeBytesMax);
        return key;
    }

    private static Bytes bytes(String text, String encoding, String field) {
        try {
            return TextEncoding.bytes(text, encoding);
        } catch (IllegalArgumentException e) {
            throw bad(field + ": encoding " + e.getMessage());
        }
    }

    private static ApiException bad(String message) {
        return new ApiException(ErrorCode.BAD_REQUEST, message);
    }

    private static void conditionFailed(Exchange exchange, BatchRequest request, CommandResult.ConditionFailed failed) {
        BatchRequest.Condition condition = request.conditions().get(failed.index());
        exchange.error(
                ErrorCode.CONDITION_FAILED,
                "conditions[" + failed.index() + "] is not met: key '" + condition.key() + "' has revision "
                        + failed.actualRevision() + ", not " + condition.revision(),
                failed.actualRevision());
    }

    private static BatchResponse response(List<Mutation> mutations, CommandResult.Written written) {
        List<BatchResponse.Result> results = new ArrayList<>(mutations.size());
        for (int i = 0; i < mutations.size(); i++) {
            CommandResult.MutationResult result = written.mutations().get(i);
            results.add(new BatchResponse.Result(
                    mutations.get(i) instanceof Mutation.Put ? "put" : "delete", result.revision(), result.existed()));
        }
        return new BatchResponse(written.revision(), results);
    }

    /** Bytes in JSON: as text where they are UTF-8, else in Base64 (RFC 4648, section 4). */
    static final class TextEncoding {
        static final String UTF8 = "utf8";
        static final String BASE64 = "base64";

        private TextEncoding() {}

        /** The text that these bytes are, if they are UTF-8. */
        static Optional<String> text(Bytes bytes) {
            byte[] array = bytes.unsafeArray();
            for (byte b : array) {
                if (b < 0) {
                    return decoded(array);
                }
            }
            return Optional.of(new String(array, StandardCharsets.ISO_8859_1));
        }

        private static Optional<String> decoded(byte[] array) {
            try {
                return Optional.of(StandardCharsets.UTF_8
                        .newDecoder()
                        .decode(ByteBuffer.wrap(array))
                        .toString());
            } catch (CharacterCodingException e) {
                return Optional.empty();
            }
        }

        /** Half a surrogate pair, which JSON can spell and UTF-8 cannot, would otherwise become a question mark. */
        private static Bytes encoded(String text) {
            for (int i = 0; i < text.length(); i++) {
                if (Character.isSurrogate(text.charAt(i))) {
                    if (Character.charCount(text.codePointAt(i)) == 1) {
                        throw new IllegalArgumentException("utf8 cannot express half of a surrogate pair");
                    }
                    i++;
                }
            }
            return Bytes.utf8(text);
        }

        static String base64(Bytes bytes) {
            return Base64.getEncoder().encodeToString(bytes.unsafeArray());
        }

        /**
         * @param encoding {@code utf8}, {@code base64}, or {@code null} for {@code utf8}
         * @throws IllegalArgumentException for another encoding, or text that is not in it
         */
        static Bytes bytes(String text, String encoding) {
            if (encoding == null || encoding.replace("-", "").equalsIgnoreCase(UTF8)) {
                return encoded(text);
            }
            if (!encoding.equalsIgnoreCase(BASE64)) {
                throw new IllegalArgumentException("must be utf8 or base64");
            }
            try {
                return Bytes.wrap(Base64.getDecoder().decode(text));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("is not valid Base64", e);
            }
        }
    }
}
