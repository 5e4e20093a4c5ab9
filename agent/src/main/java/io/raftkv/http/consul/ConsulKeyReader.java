package io.raftkv.http.consul;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyRange;
import io.raftkv.http.ConsulError;
import io.raftkv.http.Exchange;
import io.raftkv.http.codec.QueryParameters;
import io.raftkv.http.endpoint.AuthorizingKvService;
import io.raftkv.http.endpoint.BlockingRead;
import io.raftkv.http.endpoint.KeySizeValidator;
import io.raftkv.http.endpoint.WatchWriteScheduler;
import io.raftkv.node.ReadConsistency;
import io.raftkv.node.watch.WatchHub;
import io.raftkv.statemachine.StoredValue;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.PreEncodedHttpField;

/** Serves {@code GET /v1/kv/{key}}, including lists and blocking queries. */
record ConsulKeyReader(
        AuthorizingConsulService keys,
        Optional<WatchHub> watches,
        WatchWriteScheduler writeScheduler,
        ConsulResponses responses,
        ListResponder lists,
        SharedScans sharedScans,
        int keySizeBytesMax) {
    private static final HttpField FILTERED = new PreEncodedHttpField("X-Consul-Results-Filtered-By-ACLs", "true");

    void get(Exchange exchange) {
        Bytes key = exchange.pathVariable();
        KeySizeValidator.check(key, keySizeBytesMax);
        QueryParameters query = exchange.parameters();
        if (query.has("keys")) {
            String separator =
                    query.text("separator").or(() -> query.text("seperator")).orElse("");
            list(exchange, key, Optional.of(separator));
        } else if (query.has("recurse")) {
            list(exchange, key, Optional.empty());
        } else {
            getOne(exchange, key);
        }
    }

    private void list(Exchange exchange, Bytes prefix, Optional<String> separator) {
        long knownIndex = ConsulRequests.knownIndex(exchange);
        PrefixListing listing = keys.listing(exchange.caller(), prefix, separator);
        if (!listing.parts().contains(prefix)) {
            exchange.response().header(FILTERED);
        }
        ReadConsistency consistency = ConsulRequests.consistency(exchange);
        Duration wait = ConsulRequests.waitTime(exchange);

        if (!exchange.isParked()) {
            sendList(exchange, listing, consistency);
            return;
        }
        Consumer<ListHead> responder = head -> {
            if (head.chunk().isLast()) {
                lists.respondWhole(exchange, head);
            } else {
                // The shared scan's view is closed. A later local view is at least as recent.
                sendList(exchange, listing, ReadConsistency.STALE);
            }
        };
        new BlockingRead<ListHead>(
                        exchange,
                        hub(),
                        writeScheduler,
                        KeyRange.prefix(prefix),
                        required -> keys.recordList(() -> sharedScans.head(exchange.memory(), listing, required)),
                        head -> head.index().isUnchangedSince(knownIndex),
                        responder)
                .begin(wait);
    }

    private void sendList(Exchange exchange, Listing listing, ReadConsistency consistency) {
        exchange.respondOnFailure(keys.recordList(() -> lists.start(exchange, listing, consistency)));
    }

    private void getOne(Exchange exchange, Bytes key) {
        if (key.isEmpty()) {
            throw QueryParameters.badRequest("Missing key name");
        }
        boolean raw = exchange.parameters().has("raw");
        Function<StoredValue, byte[]> encoder = value ->
                raw ? value.value().unsafeArray() : responses.singleEntry(value.toEntry(key), exchange.memory());
        serve(exchange, KeyRange.only(key), raw ? Exchange.BINARY : Exchange.JSON, keys.reader(exchange, key, encoder));
    }

    private void serve(
            Exchange exchange,
            KeyRange range,
            HttpField contentType,
            Function<ReadConsistency, CompletableFuture<IndexedRead>> reader) {
        ReadConsistency consistency = ConsulRequests.consistency(exchange);
        Duration wait = ConsulRequests.waitTime(exchange);
        Consumer<IndexedRead> responder =
                read -> responses.respondToRead(exchange, contentType, read.index(), read.body());
        if (!exchange.isParked()) {
            exchange.respondWhen(
                    consistency == ReadConsistency.STALE ? readStale(reader) : reader.apply(consistency), responder);
            return;
        }
        new BlockingRead<>(exchange, hub(), writeScheduler, range, reader, IndexedRead::unchanged, responder)
                .begin(wait);
    }

    private WatchHub hub() {
        return watches.orElseThrow(() -> ConsulError.verbatim(AuthorizingKvService.WATCHES_DISABLED));
    }

    /**
     * Reads locally, but confirms an absence with the leader. A node that is joining or replaying its log lacks keys that
     * exist, and a program that gets 404 starts again with empty state.
     */
    private static CompletableFuture<IndexedRead> readStale(
            Function<ReadConsistency, CompletableFuture<IndexedRead>> reader) {
        return reader.apply(ReadConsistency.STALE)
                .thenCompose(read -> read.body().isPresent()
                        ? CompletableFuture.completedFuture(read)
                        : reader.apply(ReadConsistency.LINEARIZABLE));
    }
}
