package io.raftkv.http.endpoint;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.cluster.RecordsResponse;
import io.raftkv.http.Exchange;
import io.raftkv.http.codec.QueryParameters;
import io.raftkv.node.cluster.RecordService;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Serves {@code /admin/records}, the facts that administrators share through the cluster. */
public final class RecordEndpoints {
    private static final Pattern NAME = Pattern.compile("\\p{Graph}{1,256}");
    private static final int VALUE_BYTES_MAX = 16 * 1024;

    /** Far below the JSON library's own limit, so that a value can still be read after it is wrapped in a record. */
    private static final int DEPTH_MAX = 16;

    private final RecordService records;

    public RecordEndpoints(RecordService records) {
        this.records = records;
    }

    void list(Exchange exchange) {
        exchange.respondJson(
                200,
                new RecordsResponse(
                        records.list(exchange.parameters().text("prefix").orElse(""))));
    }

    void put(Exchange exchange) {
        String name = name(exchange);
        if (exchange.body().length > VALUE_BYTES_MAX) {
            throw new ApiException(ErrorCode.TOO_LARGE, "a record is limited to " + VALUE_BYTES_MAX + " bytes");
        }
        JsonNode value = exchange.json(JsonNode.class);
        if (!value.isObject() || !isWithinDepth(value, DEPTH_MAX)) {
            throw QueryParameters.badRequest("a record must be a JSON object with at most " + DEPTH_MAX + " levels");
        }
        change(exchange, () -> records.put(name, value, exchange.caller().name()));
    }

    void delete(Exchange exchange) {
        String name = name(exchange);
        change(exchange, () -> records.delete(name));
    }

    /** Submits a change and responds with 204 when it is committed. */
    static void change(Exchange exchange, Supplier<CompletableFuture<Void>> change) {
        if (exchange.tryMarkSubmitted()) {
            exchange.respondWhen(change.get(), done -> exchange.respond(204, null, Exchange.EMPTY));
        }
    }

    private static String name(Exchange exchange) {
        return exchange.parameters()
                .text("name")
                .filter(NAME.asMatchPredicate())
                .orElseThrow(() -> QueryParameters.badRequest(
                        "query parameter 'name' must be 1 to 256 printable ASCII characters without spaces"));
    }

    private static boolean isWithinDepth(JsonNode value, int depth) {
        return depth >= 0 && value.valueStream().allMatch(child -> isWithinDepth(child, depth - 1));
    }
}
