package io.raftkv.http.endpoint;

import io.raftkv.api.kv.RevisionSettings;
import io.raftkv.api.kv.RevisionsResponse;
import io.raftkv.command.Command;
import io.raftkv.http.Exchange;
import io.raftkv.http.codec.QueryParameters;
import io.raftkv.metrics.Metrics;
import io.raftkv.metrics.MetricsCatalog;
import io.raftkv.node.ReadConsistency;
import io.raftkv.node.RevisionServices;
import io.raftkv.statemachine.RevisionsRecord;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Serves {@code /admin/revisions}, which enables and describes the revision history. */
public record RevisionAdminEndpoints(RevisionServices services) {

    void show(Exchange exchange) {
        exchange.respondWhen(services.current(), record -> respond(exchange, record));
    }

    void enable(Exchange exchange) {
        RevisionSettings requested =
                exchange.body().length == 0 ? RevisionSettings.UNCHANGED : exchange.json(RevisionSettings.class);
        requireBetween(
                "max_age_ms",
                requested.maxAgeMs(),
                RevisionSettings.MAX_AGE_MIN.toMillis(),
                RevisionSettings.MAX_AGE_MAX.toMillis());
        requireBetween(
                "max_bytes", requested.maxBytes(), RevisionSettings.MAX_BYTES_MIN, RevisionSettings.MAX_BYTES_MAX);
        requireBetween("revision_above", requested.revisionAbove(), 0, Command.EnableHistory.REVISION_ABOVE_MAX);
        boolean nesting = Boolean.TRUE.equals(requested.nestedTransactions());
        exchange.respondWhen(services.current(), before -> {
            if (exchange.tryMarkSubmitted()) {
                exchange.respondWhen(
                        services.enable(command(requested, before))
                                .thenCompose(done ->
                                        nesting ? services.enableNesting() : CompletableFuture.completedFuture(null))
                                .thenCompose(done ->
                                        services.transactions().lookUp(ReadConsistency.STALE, RevisionsRecord::read)),
                        after -> respond(exchange, after));
            }
        });
    }

    public void register(Metrics metrics) {
        metrics.gauge(MetricsCatalog.REVISIONS_ENABLED, () -> applied(history -> 1L));
        metrics.gauge(MetricsCatalog.REVISIONS_CHANGES, () -> applied(RevisionsRecord::changes));
        metrics.gauge(MetricsCatalog.REVISIONS_BYTES, () -> applied(RevisionsRecord::bytes));
        metrics.gauge(MetricsCatalog.REVISIONS_MAX_BYTES, () -> applied(RevisionsRecord::maxBytes));
    }

    private long applied(Function<RevisionsRecord, Long> field) {
        return services.applied().get().map(field).orElse(0L);
    }

    private static Command.EnableHistory command(RevisionSettings requested, Optional<RevisionsRecord> before) {
        return new Command.EnableHistory(
                Objects.requireNonNullElse(
                        requested.maxAgeMs(),
                        before.map(RevisionsRecord::maxAgeMillis).orElse(RevisionSettings.DEFAULT_MAX_AGE.toMillis())),
                Objects.requireNonNullElse(
                        requested.maxBytes(),
                        before.map(RevisionsRecord::maxBytes).orElse(RevisionSettings.DEFAULT_MAX_BYTES)),
                Objects.requireNonNullElse(requested.revisionAbove(), 0L));
    }

    private static void requireBetween(String field, Long value, long min, long max) {
        if (value != null && (value < min || value > max)) {
            throw QueryParameters.badRequest("field '" + field + "' must be between " + min + " and " + max);
        }
    }

    private void respond(Exchange exchange, Optional<RevisionsRecord> record) {
        long revision = services.header().get().revision();
        exchange.respondJson(
                200,
                record.map(history -> new RevisionsResponse(
                                true,
                                revision,
                                history.floor(),
                                history.changes(),
                                history.bytes(),
                                history.maxAgeMillis(),
                                history.maxBytes(),
                                services.usesNesting().getAsBoolean()))
                        .orElse(new RevisionsResponse(false, revision, null, null, null, null, null, false)));
    }
}
