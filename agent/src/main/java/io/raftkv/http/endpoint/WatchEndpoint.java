package io.raftkv.http.endpoint;

import io.raftkv.api.ErrorCode;
import io.raftkv.command.Bytes;
import io.raftkv.command.KeyRange;
import io.raftkv.http.Exchange;
import io.raftkv.http.codec.QueryParameters;
import io.raftkv.limit.Client;
import io.raftkv.metrics.StreamEndReason;
import io.raftkv.metrics.WatchMetrics;
import io.raftkv.node.watch.EncodedWatchResponse;
import io.raftkv.node.watch.WatchRequest;
import io.raftkv.node.watch.WatchSink;
import io.raftkv.node.watch.WatchSpec;
import io.raftkv.node.watch.WatchSubscription;
import io.raftkv.node.watch.WatchTermination;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Serves {@code GET /watch} as a stream of changes, or as a long poll if {@code wait} is given. Watches are never
 * forwarded.
 */
public final class WatchEndpoint {
    static final String STOPPING = "this node is stopping: use another one";

    private final AuthorizingKvService kv;
    private final WatchWriteScheduler writeScheduler;
    private final WatchMetrics metrics;
    private final int keySizeBytesMax;

    public WatchEndpoint(
            AuthorizingKvService kv, WatchWriteScheduler writeScheduler, WatchMetrics metrics, int keySizeBytesMax) {
        this.kv = kv;
        this.writeScheduler = writeScheduler;
        this.metrics = metrics;
        this.keySizeBytesMax = keySizeBytesMax;
    }

    void watch(Exchange exchange) {
        QueryParameters parameters = exchange.parameters();
        Optional<Duration> waitTimeout = parameters.waitTimeout();
        boolean values = parameters.text("values").isEmpty() || parameters.flag("values");
        boolean previousValues = parameters.flag("previous_values");
        if (previousValues && !values) {
            throw QueryParameters.badRequest("query parameter 'previous_values' cannot be combined with values=false");
        }
        JsonWatchEncoder format = waitTimeout.isPresent() ? JsonWatchEncoder.OBJECT : JsonWatchEncoder.LINES;
        WatchRequest request = new WatchRequest(
                new WatchSpec(range(parameters), values, previousValues ? format.withPreviousValues() : format),
                parameters.nonNegativeLong("after"),
                parameters.flag("initial"),
                waitTimeout);
        if (waitTimeout.isPresent()) {
            WatchSubscription subscription = kv.watch(exchange.caller(), request, new LongPoll(exchange));
            exchange.onClientInput(subscription::requestBookmark);
        } else {
            WatchStream stream = new WatchStream(exchange, writeScheduler, metrics);
            WatchSubscription subscription = kv.watch(exchange.caller(), request, stream);
            exchange.onClientInput(() -> stream.onClientDisconnect(subscription));
        }
    }

    /** Classifies the error with which the node ends a stream, for the metrics. */
    public static StreamEndReason endReason(ErrorCode code) {
        return switch (code) {
            case COMPACTED -> StreamEndReason.COMPACTED;
            case NO_LEADER -> StreamEndReason.NO_LEADER;
            case UNAUTHENTICATED -> StreamEndReason.UNAUTHENTICATED;
            case DRAINING -> StreamEndReason.DRAINING;
            default -> StreamEndReason.OTHER;
        };
    }

    private KeyRange range(QueryParameters parameters) {
        Optional<Bytes> key = parameters.bytes("key");
        if (key.isEmpty()) {
            KeyRange range = ListEndpoint.range(parameters);
            if (range.end() != null && range.start().compareTo(range.end()) >= 0) {
                throw QueryParameters.badRequest("query parameters 'prefix', 'start' and 'end' leave no key to watch");
            }
            return range;
        }
        if (Stream.of("prefix", "start", "end")
                .anyMatch(name -> parameters.bytes(name).isPresent())) {
            throw QueryParameters.badRequest(
                    "query parameter 'key' cannot be combined with 'prefix', 'start' or 'end'");
        }
        if (key.get().isEmpty()) {
            throw QueryParameters.badRequest("query parameter 'key' is empty; leave it out to watch every key");
        }
        KeySizeValidator.check(key.get(), keySizeBytesMax);
        return KeyRange.only(key.get());
    }

    /** Sends a single delivery as a regular response, subject to the usual response limits. */
    private final class LongPoll implements WatchSink {
        private final Exchange exchange;

        LongPoll(Exchange exchange) {
            this.exchange = exchange;
        }

        @Override
        public Client client() {
            return exchange.client();
        }

        @Override
        public boolean isAuthorized() {
            return exchange.isStillAuthorized();
        }

        @Override
        public void send(EncodedWatchResponse delivery, WatchSubscription subscription) {
            writeScheduler.execute(exchange, () -> {
                exchange.respond(200, Exchange.JSON, delivery.bytes());
                metrics.sent(delivery.changes(), delivery.dueNanos());
                subscription.close();
            });
        }

        @Override
        public void end(WatchTermination watchTermination, WatchSubscription subscription) {
            writeScheduler.execute(exchange, () -> {
                exchange.error(watchTermination.code(), watchTermination.message(), watchTermination.oldest());
                subscription.close();
            });
        }

        /** Reports that the node is stopping. In any other case, a response is already queued. */
        @Override
        public void disconnect() {
            writeScheduler.execute(exchange, () -> exchange.error(ErrorCode.DRAINING, STOPPING, null));
        }
    }
}
