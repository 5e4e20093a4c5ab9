package io.raftkv.http.endpoint;

import io.raftkv.api.usage.PrefixUsage;
import io.raftkv.api.usage.UsageResponse;
import io.raftkv.http.Exchange;
import io.raftkv.limit.LimitLog;
import io.raftkv.limit.WriterTally;
import io.raftkv.node.ReadConsistency;
import io.raftkv.node.TransactionService;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Serves {@code GET /admin/usage}, which names the clients that use the most of this node's limits and disk space. */
public record UsageEndpoint(LimitLog limits, WriterTally writers, TransactionService views) {
    void show(Exchange exchange) {
        CompletableFuture<List<PrefixUsage>> largest = exchange.parameters().flag("prefixes")
                ? views.scan(exchange.memory(), ReadConsistency.STALE, LargestPrefixes::find)
                : CompletableFuture.completedFuture(List.of());
        exchange.respondWhen(
                largest,
                prefixes -> exchange.respondJson(
                        200,
                        new UsageResponse(
                                limits.recent(),
                                writers.heaviest(),
                                writers.coverage().toMillis(),
                                prefixes)));
    }
}
