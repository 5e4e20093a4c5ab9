package io.raftkv.http.consul;

import io.raftkv.http.ChunkedResponse;
import io.raftkv.http.Exchange;
import io.raftkv.node.ReadConsistency;
import io.raftkv.node.TransactionService;
import io.raftkv.statemachine.KeySpaceView;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Sends a {@link Listing} from one view, which stays open until the last chunk is written or the response fails. */
record ListResponder(TransactionService views, ConsulResponses responses) {
    /** Starts the response. If the future fails, nothing has been sent and the caller must report the error. */
    CompletableFuture<Void> start(Exchange exchange, Listing listing, ReadConsistency consistency) {
        return views.openView(consistency)
                .thenCompose(view -> readHead(exchange, listing, view).thenCompose(head -> {
                    if (!head.found() && consistency == ReadConsistency.STALE) {
                        // A node that lags lacks keys that exist, and a program that gets 404 starts again with empty
                        // state.
                        return start(exchange, listing, ReadConsistency.LINEARIZABLE);
                    }
                    if (head.chunk().isLast()) {
                        exchange.respondWhen(
                                CompletableFuture.completedFuture(head), whole -> respondWhole(exchange, whole));
                    } else {
                        stream(exchange, listing, view, head);
                    }
                    return CompletableFuture.completedFuture(null);
                }));
    }

    /** Sends a list whose first chunk is also its last. */
    void respondWhole(Exchange exchange, ListHead head) {
        Optional<byte[]> body =
                head.found() ? Optional.of(head.chunk().content().unsafeArray()) : Optional.empty();
        responses.respondToRead(exchange, Exchange.JSON, head.index().value(), body);
    }

    /** Closes the view unless more chunks follow. */
    private CompletableFuture<ListHead> readHead(Exchange exchange, Listing listing, KeySpaceView view) {
        return views.scan(exchange.memory(), view, reader -> listing.head(reader, exchange.memory()))
                .whenComplete((head, failure) -> {
                    if (failure != null || head.chunk().isLast()) {
                        view.close();
                    }
                });
    }

    private void stream(Exchange exchange, Listing listing, KeySpaceView view, ListHead head) {
        responses.addLeaderHeaders(exchange);
        new ChunkedResponse(
                        exchange,
                        from -> views.scan(
                                exchange.memory(), view, reader -> listing.chunk(reader, from, exchange.memory())),
                        view::close)
                .start(
                        head.chunk(),
                        Exchange.JSON,
                        ConsulResponses.indexHeader(head.index().value()));
    }
}
