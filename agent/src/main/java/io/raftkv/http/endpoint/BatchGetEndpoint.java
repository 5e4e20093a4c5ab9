package io.raftkv.http.endpoint;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.kv.BatchGetRequest;
import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.http.Exchange;
import io.raftkv.http.codec.JsonBuffer;
import io.raftkv.http.codec.QueryParameters;
import io.raftkv.node.ListItem;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.StoredValue;
import java.util.ArrayList;
import java.util.List;

/** Serves {@code POST /batch/get}, which reads several named keys at one revision. */
public final class BatchGetEndpoint {

    static final int KEYS_MAX = 1000;

    private final AuthorizingKvService kv;
    private final int keySizeBytesMax;

    public BatchGetEndpoint(AuthorizingKvService kv, int keySizeBytesMax) {
        this.kv = kv;
        this.keySizeBytesMax = keySizeBytesMax;
    }

    void get(Exchange exchange) {
        List<Bytes> keys = keys(exchange.json(BatchGetRequest.class));
        exchange.respondWhen(
                kv.getAll(
                        exchange,
                        keys,
                        ConsistencyParameterParser.parse(exchange),
                        view -> read(view, keys, new JsonBuffer(exchange.memory()))),
                body -> exchange.respond(200, Exchange.JSON, body));
    }

    private List<Bytes> keys(BatchGetRequest request) {
        if (request.keys() == null || request.keys().isEmpty()) {
            throw QueryParameters.badRequest("keys is missing: name at least one key");
        }
        if (request.keys().size() > KEYS_MAX) {
            throw new ApiException(ErrorCode.TOO_LARGE, "one request can read at most " + KEYS_MAX + " keys");
        }
        List<Bytes> keys = new ArrayList<>(request.keys().size());
        for (String key : request.keys()) {
            keys.add(BatchFieldDecoder.key(key, request.keyEncoding(), "keys[" + keys.size() + "]", keySizeBytesMax));
        }
        return keys;
    }

    /** Serializes each value as soon as it is read. As in a listing, the last value may exceed the size limit. */
    private byte[] read(KeySpaceReader view, List<Bytes> keys, JsonBuffer out) {
        out.write(json -> {
            json.writeStartObject();
            json.writeArrayFieldStart("keys");
            for (Bytes key : keys) {
                if (out.size() > ListEndpoint.RESPONSE_BYTES_MAX) {
                    throw new ApiException(ErrorCode.TOO_LARGE, "the response would exceed 8 MiB: read fewer keys");
                }
                StoredValue stored = view.get(KeyNamespace.DATA, key);
                if (stored == null) {
                    json.writeNull();
                } else {
                    ListEndpoint.writeItem(json, ListItem.of(key, stored), kv);
                }
            }
            json.writeEndArray();
            json.writeNumberField("revision", view.header().revision());
            json.writeEndObject();
        });
        return out.toBytes();
    }
}
