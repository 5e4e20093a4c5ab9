package io.raftkv.http.endpoint;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.history.HistoryResolution;
import io.raftkv.api.history.HistoryResponse;
import io.raftkv.history.HistoryRecorder;
import io.raftkv.http.Exchange;
import io.raftkv.http.QueryParameters;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;

/** {@code GET /admin/history}: what this node remembers of itself. */
public record HistoryEndpoint(HistoryRecorder chronicle) {
    private static final Duration UNASKED = Duration.ofDays(1);

    void tell(Exchange exchange) {
        QueryParameters asked = exchange.parameters();
        HistoryResolution step = asked.text("step").map(HistoryEndpoint::step).orElse(HistoryResolution.MINUTE);
        Instant since = asked.time("since", Instant.now().minus(UNASKED));
        CompletableFuture<HistoryResponse> told = chronicle
                .tell(step, since, asked.time("until", Instant.MAX))
                .orElseThrow(
                        () -> new ApiException(ErrorCode.OVERLOADED, "too many requests are waiting for the history"))
                .exceptionally(failure -> {
                    throw new ApiException(ErrorCode.INTERNAL, "node history is unavailable: " + failure.getMessage());
                });
        exchange.answerWhen(told, history -> exchange.answerJson(200, history));
    }

    private static HistoryResolution step(String text) {
        for (HistoryResolution step : HistoryResolution.values()) {
            if (step.toString().equalsIgnoreCase(text)) {
                return step;
            }
        }
        throw QueryParameters.bad("query parameter 'step' must be minute or hour");
    }
}
