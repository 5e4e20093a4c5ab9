package io.raftkv.http.dispatch;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Json;
import io.raftkv.api.kv.BatchRequest;
import io.raftkv.http.Exchange;
import io.raftkv.http.ForwardingAuthenticator;
import io.raftkv.http.Route;
import io.raftkv.http.codec.ApiHeaders;
import io.raftkv.http.codec.PercentEncoding;
import io.raftkv.http.codec.RawRequestTarget;
import io.raftkv.http.connection.ClientSocket;
import io.raftkv.http.recording.AgentAuditLog;
import io.raftkv.limit.MemoryShortage;
import io.raftkv.node.write.RequestPhase;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import javax.net.ssl.SSLHandshakeException;
import org.eclipse.jetty.client.Connection;
import org.eclipse.jetty.client.Response;
import org.eclipse.jetty.client.Result;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.EndPoint.SslSessionData;

/**
 * One attempt to forward a request, alone or in a batch. It ends in one of three ways: the leader's response is
 * relayed, the attempt had no effect and may be repeated, or its outcome is unknown.
 */
final class PendingForward {
    /** Reported by {@link javax.net.ssl.SSLEngine#getSession} until the first handshake is complete. */
    private static final String NO_CIPHER_SUITE = "SSL_NULL_WITH_NULL_NULL";

    private static final List<HttpHeader> FORWARDED_HEADERS =
            List.of(HttpHeader.CONTENT_TYPE, HttpHeader.IF_MATCH, HttpHeader.IF_NONE_MATCH);
    private static final List<String> FORWARDED_HEADER_NAMES = List.of(
            ApiHeaders.LEASE, BatchRequest.KEEP_HISTORY_HEADER, AgentAuditLog.OPERATION, AgentAuditLog.OPERATOR);
    private static final List<HttpHeader> RELAYED_RESPONSE_HEADERS = List.of(
            HttpHeader.CONTENT_TYPE,
            HttpHeader.ETAG,
            HttpHeader.RETRY_AFTER,
            HttpHeader.WWW_AUTHENTICATE,
            HttpHeader.ALLOW);

    private final Exchange exchange;
    private final ClientSocket socket;
    private final String url;
    private final ForwardedRequest request;
    private final Runnable onNoEffect;
    private final long startNanos = System.nanoTime();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile boolean begun;
    private volatile boolean written;

    /**
     * @param proof the value that authenticates this node. It is empty if no secrets may be sent, in which case the
     *     leader accepts anonymous requests and this node has already authorized the client.
     * @param identity the signed name of the client's certificate
     * @param onNoEffect called if the target is unreachable, drained or not the leader
     */
    PendingForward(
            Exchange exchange, String url, Optional<String> proof, Optional<String> identity, Runnable onNoEffect) {
        this.exchange = exchange;
        this.socket = exchange.connection().socket();
        this.url = url;
        this.onNoEffect = onNoEffect;
        this.request = new ForwardedRequest(
                exchange.method(), pathAndQuery(exchange), headers(exchange, proof, identity), exchange.body());
    }

    Exchange exchange() {
        return exchange;
    }

    /** Returns the client's socket, even after the exchange has completed. */
    ClientSocket socket() {
        return socket;
    }

    void whenEnded(Runnable listener) {
        ended.thenRun(listener);
    }

    /** Returns the leader's base URL. */
    String url() {
        return url;
    }

    ForwardedRequest request() {
        return request;
    }

    /** Marks the request as about to be sent. Returns false if it has timed out, after which it must not be sent. */
    boolean tryBegin() {
        begun = exchange.tryMarkSubmitted();
        return begun;
    }

    void onHeadersWritten() {
        written = true;
    }

    /** Reverts {@link #tryBegin} for a request that the leader has certainly not served. */
    void reset() {
        begun = false;
        written = false;
        exchange.unmarkSubmitted();
    }

    /** Leaves the leader's response unread until there is memory to collect and copy it. */
    void whenBufferable(Response response, long bytes, Runnable read) {
        try {
            exchange.memory().charge(2 * bytes);
            read.run();
        } catch (MemoryShortage e) {
            exchange.awaitWorkingMemory(0, e, read);
            if (exchange.hasResponded()) {
                response.abort(e);
            }
        }
    }

    void relay(int status, HttpFields headers, byte[] body) {
        if (!end()) {
            return;
        }
        if (status == ErrorCode.NO_LEADER.httpStatus() && isRetryableOnNextLeader(body)) {
            reset();
            onNoEffect.run();
        } else if (status != ErrorCode.CONDITION_FAILED.httpStatus() || !exchange.continueWaiting()) {
            exchange.notifyRelayed(headers);
            relayedHeaders(headers).forEach(exchange.response()::header);
            exchange.respond(status, null, body);
        }
    }

    /** Ends the attempt if the HTTP request has completed without a response for it. */
    void failUnlessRelayed(Result result) {
        if (!end()) {
            return;
        }
        if (!begun || (!written && failedInHandshake(result))) {
            reset();
            onNoEffect.run();
            return;
        }
        String cause = result.isFailed() ? result.getFailure().getClass().getSimpleName() : "incomplete response";
        exchange.error(
                exchange.route().writes() ? ErrorCode.OUTCOME_UNKNOWN : ErrorCode.TIMEOUT,
                "the leader did not respond to the forwarded request (" + cause + "); it may still take effect",
                null);
    }

    /** Ends an attempt that the HTTP client did not accept. */
    void reject(RuntimeException cause) {
        end();
        exchange.fail(
                cause instanceof RejectedExecutionException
                        ? new ApiException(ErrorCode.OVERLOADED, "too many requests are waiting to be forwarded")
                        : cause);
    }

    private boolean end() {
        boolean first = ended.complete(null);
        if (first) {
            exchange.trace().add(RequestPhase.FORWARD, System.nanoTime() - startNanos);
        }
        return first;
    }

    /** Selects the leader's response headers that are passed on to the client. */
    static HttpFields relayedHeaders(HttpFields headers) {
        HttpFields.Mutable relayed = HttpFields.build(RELAYED_RESPONSE_HEADERS.size());
        for (HttpHeader header : RELAYED_RESPONSE_HEADERS) {
            HttpField field = headers.getField(header);
            if (field != null) {
                relayed.add(field);
            }
        }
        return relayed;
    }

    /** Re-encodes the key, so that an unusual encoding cannot violate the HTTP client's URI rules. */
    private static String pathAndQuery(Exchange exchange) {
        RawRequestTarget target = exchange.target();
        Route route = exchange.route();
        String path = route.hasPathVariable()
                ? route.pathBeforeVariable() + PercentEncoding.encode(exchange.pathVariable())
                : target.path();
        return path + exchange.protocol().forwardedQuery(exchange);
    }

    private static HttpFields headers(Exchange exchange, Optional<String> proof, Optional<String> identity) {
        HttpFields.Mutable headers = HttpFields.build();
        for (HttpHeader header : FORWARDED_HEADERS) {
            for (String value : exchange.request().getHeaders().getValuesList(header)) {
                headers.add(header, value);
            }
        }
        for (String name : FORWARDED_HEADER_NAMES) {
            String value = exchange.request().getHeaders().get(name);
            if (value != null) {
                headers.add(name, value);
            }
        }
        headers.add(Exchange.REQUEST_ID, exchange.requestId());
        headers.add(ForwardingAuthenticator.HEADER, proof.orElse(ForwardingAuthenticator.UNVERIFIED));
        identity.ifPresent(signed -> headers.add(ForwardingAuthenticator.IDENTITY_HEADER, signed));
        if (proof.isPresent() && exchange.authorization() != null) {
            headers.add(HttpHeader.AUTHORIZATION, exchange.authorization());
        }
        headers.add(exchange.forwardedFor());
        return headers;
    }

    /**
     * Jetty begins a request before the TLS handshake, but sends nothing of it until the handshake is complete. A
     * failed handshake reaches Jetty's reader and writer in a race, and is sometimes reported as a plain end of file.
     * The TLS session then shows that no cipher suite was negotiated.
     */
    private static boolean failedInHandshake(Result result) {
        if (result.getFailure() instanceof SSLHandshakeException) {
            return true;
        }
        Connection connection = result.getRequest().getConnection();
        SslSessionData tls = connection == null ? null : connection.getSslSessionData();
        return result.getFailure() instanceof IOException && tls != null && NO_CIPHER_SUITE.equals(tls.cipherSuite());
    }

    /**
     * Returns whether the error is NO_LEADER or DRAINING. A draining or stopping leader rejects requests before
     * proposing them and transfers leadership.
     */
    private static boolean isRetryableOnNextLeader(byte[] body) {
        try {
            JsonNode error = Json.mapper().readTree(body);
            String code = error == null ? "" : error.path("code").asText();
            return code.equals(ErrorCode.NO_LEADER.name()) || code.equals(ErrorCode.DRAINING.name());
        } catch (IOException e) {
            return false;
        }
    }
}
