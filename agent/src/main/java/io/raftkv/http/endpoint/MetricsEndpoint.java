package io.raftkv.http.endpoint;

import io.raftkv.http.Exchange;
import io.raftkv.http.RouteHandler;
import io.raftkv.metrics.Metrics;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.RejectedExecutionException;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpHeader;

/** Serves {@code GET /metrics} in a format that the scraper accepts. */
public final class MetricsEndpoint implements RouteHandler {
    private static final int TYPICAL_BYTES = 128 * 1024;

    private final Metrics metrics;

    public MetricsEndpoint(Metrics metrics) {
        this.metrics = metrics;
    }

    @Override
    public void serve(Exchange exchange) {
        try {
            exchange.context().pool().execute(() -> scrape(exchange));
        } catch (RejectedExecutionException e) {
            // Scrape inline, because metrics matter most when the pool is exhausted.
            scrape(exchange);
        }
    }

    private void scrape(Exchange exchange) {
        String accept = exchange.header(HttpHeader.ACCEPT);
        ByteArrayOutputStream out = new ByteArrayOutputStream(TYPICAL_BYTES);
        try {
            metrics.scrape(accept, out);
            exchange.respond(
                    200, new HttpField(HttpHeader.CONTENT_TYPE, metrics.contentType(accept)), out.toByteArray());
        } catch (IOException e) {
            exchange.fail(new UncheckedIOException(e));
        } catch (RuntimeException e) {
            exchange.fail(e);
        }
    }
}
