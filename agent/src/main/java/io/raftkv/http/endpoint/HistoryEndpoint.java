package io.raftkv.http.endpoint;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.history.HistoryResolution;
import io.raftkv.api.history.HistoryResponse;
import io.raftkv.history.HistoryRecorder;
import io.raftkv.http.Exchange;
import io.raftkv.http.codec.QueryParameters;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;

/** Serves this node's recorded metrics and events at {@code GET /admin/history}. */
public record HistoryEndpoint(HistoryRecorder historyRecorder) {
    private static final Duration DEFAULT_RANGE = Duration.ofDays(1);

    void serve(Exchange exchange) {
        QueryParameters query = exchange.parameters();
        HistoryResolution historyResolution =
                query.text("step").map(HistoryEndpoint::step).orElse(HistoryResolution.MINUTE);
        Instant since = query.time("since", Instant.now().minus(DEFAULT_RANGE));
        CompletableFuture<HistoryResponse> result = historyRecorder
                .query(historyResolution, since, query.time("until", Instant.MAX))
                .orElseThrow(
                        () -> new ApiException(ErrorCode.OVERLOADED, "too many requests are waiting for the history"))
                .exceptionally(failure -> {
                    throw new ApiException(ErrorCode.INTERNAL, "node history is unavailable: " + failure.getMessage());
                });
        exchange.respondWhen(result, history -> exchange.respondJson(200, history));
    }

    private static HistoryResolution step(String text) {
        for (HistoryResolution historyResolution : HistoryResolution.values()) {
            if (historyResolution.toString().equalsIgnoreCase(text)) {
                return historyResolution;
            }
        }
        throw QueryParameters.badRequest("query parameter 'step' must be minute or hour");
    }
}
