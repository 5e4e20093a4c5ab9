package io.raftkv.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Json;
import io.raftkv.node.cluster.PeerConnectionPolicy;
import io.raftkv.node.write.RequestPhase;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLHandshakeException;
import org.eclipse.jetty.client.BufferingResponseListener;
import org.eclipse.jetty.client.BytesRequestContent;
import org.eclipse.jetty.client.Connection;
import org.eclipse.jetty.client.HttpClient;
import org.eclipse.jetty.client.HttpClientTransport;
import org.eclipse.jetty.client.Request;
import org.eclipse.jetty.client.Result;
import org.eclipse.jetty.client.transport.HttpClientTransportOverHTTP;
import org.eclipse.jetty.http.HttpCookieStore;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.ClientConnector;
import org.eclipse.jetty.io.EndPoint.SslSessionData;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.Invocable.InvocationType;

/** Forwards a request to the leader with the caller's credentials and relays the response. */
public final class LeaderClient implements AutoCloseable {
    private static final int CONNECTIONS_MAX = 256;
    private static final int QUEUED_MAX = 4096;
    private static final int RESPONSE_BYTES_MAX = 16 << 20;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);
    /**
     * Well below the leader's idle timeout (20 seconds in versions 1.0 and 1.1), because a request sent on a closing
     * connection has an unknown outcome.
     */
    static final Duration IDLE_TIMEOUT = Duration.ofSeconds(10);

    /** Reported by {@link javax.net.ssl.SSLEngine#getSession} until the first handshake is complete. */
    private static final String NO_CIPHER_SUITE = "SSL_NULL_WITH_NULL_NULL";

    private static final List<HttpHeader> FORWARDED_HEADERS = List.of(HttpHeader.IF_MATCH, HttpHeader.IF_NONE_MATCH);
    private static final List<String> FORWARDED_HEADER_NAMES =
            List.of(ApiHeaders.LEASE, AgentAuditLog.OPERATION, AgentAuditLog.OPERATOR);
    private static final List<HttpHeader> RELAYED_RESPONSE_HEADERS =
            List.of(HttpHeader.ETAG, HttpHeader.RETRY_AFTER, HttpHeader.WWW_AUTHENTICATE, HttpHeader.ALLOW);

    private final HttpClient client;
    private final PeerConnectionPolicy calls;
    private final ForwardingAuthenticator mark;
    private final Duration requestTimeout;

    private LeaderClient(
            HttpClient client, PeerConnectionPolicy calls, ForwardingAuthenticator mark, Duration requestTimeout) {
        this.client = client;
        this.calls = calls;
        this.mark = mark;
        this.requestTimeout = requestTimeout;
    }

    /**
     * @param tls the TLS settings for connections to other nodes, or {@code null} for plain HTTP
     * @param mark identifies forwarded requests to the leader
     * @param headBytesMax the maximum size of a forwarded request line and headers
     */
    public static LeaderClient start(
            Executor executor,
            SslContextFactory.Client tls,
            PeerConnectionPolicy calls,
            ForwardingAuthenticator mark,
            Duration requestTimeout,
            int headBytesMax)
            throws IOException {
        ClientConnector connector = new ClientConnector();
        connector.setSelectors(1);
        connector.setSslContextFactory(tls == null ? new LazyDefaultClientTls() : tls);
        HttpClientTransport transport = new HttpClientTransportOverHTTP(connector);
        // Relay each response on the thread that read it. Otherwise, Jetty would wake another thread every time.
        transport.setInvocationType(InvocationType.NON_BLOCKING);
        HttpClient client = new HttpClient(transport);
        client.setExecutor(executor);
        client.setRequestBufferSize(headBytesMax);
        client.setConnectTimeout(CONNECT_TIMEOUT.toMillis());
        client.setMaxConnectionsPerDestination(CONNECTIONS_MAX);
        client.setMaxRequestsQueuedPerDestination(QUEUED_MAX);
        client.setIdleTimeout(IDLE_TIMEOUT.toMillis());
        client.setFollowRedirects(false);
        client.setHttpCookieStore(new HttpCookieStore.Empty());
        client.setUserAgentField(null);
        try {
            client.start();
        } catch (Exception e) {
            throw new IOException("cannot start the client that forwards requests to the leader: " + e, e);
        }
        client.getContentDecoderFactories().clear();
        return new LeaderClient(client, calls, mark, requestTimeout);
    }

    /**
     * @param onNoEffect called if the target is unreachable, drained or not the leader, in which case the request had
     *     no effect
     */
    void send(Exchange exchange, String leaderHttp, Runnable onNoEffect) {
        String url = calls.resolveRecordedUrl(leaderHttp);
        boolean withSecrets = calls.sendsCredentialsTo(url);
        AtomicBoolean begun = new AtomicBoolean();
        AtomicBoolean written = new AtomicBoolean();
        long startNanos = System.nanoTime();
        Request request = requestTo(url)
                .method(exchange.method())
                .path(pathAndQuery(exchange))
                .timeout(remainingMillis(exchange), TimeUnit.MILLISECONDS)
                // Only the timeout above applies while awaiting the response. It is longer for some routes.
                .idleTimeout(0, TimeUnit.MILLISECONDS)
                .headers(headers -> copyHeaders(exchange, withSecrets, headers))
                .onRequestBegin(beginning -> {
                    if (exchange.tryMarkSubmitted()) {
                        begun.set(true);
                    } else {
                        beginning.abort(
                                new CancellationException("the request completed before it could be forwarded"));
                    }
                })
                .onRequestCommit(head -> written.set(true));
        if (exchange.body().length > 0) {
            request.body(new BytesRequestContent(contentType(exchange), exchange.body()));
        }
        try {
            request.send(new BufferingResponseListener(RESPONSE_BYTES_MAX) {
                @Override
                public void onComplete(Result result) {
                    exchange.trace().add(RequestPhase.FORWARD, System.nanoTime() - startNanos);
                    if (result.isSucceeded()) {
                        relayResponse(exchange, result, getContent(), onNoEffect);
                    } else if (!written.get() && failedInHandshake(result)) {
                        exchange.unmarkSubmitted();
                        onNoEffect.run();
                    } else {
                        handleFailure(exchange, result.getFailure(), begun.get(), onNoEffect);
                    }
                }
            });
        } catch (RejectedExecutionException e) {
            exchange.error(ErrorCode.OVERLOADED, "too many requests are waiting to be forwarded", null);
        }
    }

    /**
     * Jetty begins a request before the TLS handshake, but sends nothing of it until the handshake is complete. A failed
     * handshake reaches Jetty's reader and writer in a race, and is sometimes reported as a plain end of file. The TLS session
     * then shows that no cipher suite was negotiated.
     */
    private static boolean failedInHandshake(Result result) {
        if (result.getFailure() instanceof SSLHandshakeException) {
            return true;
        }
        Connection connection = result.getRequest().getConnection();
        SslSessionData tls = connection == null ? null : connection.getSslSessionData();
        return result.getFailure() instanceof IOException && tls != null && NO_CIPHER_SUITE.equals(tls.cipherSuite());
    }

    /** Opens a connection to a member or keeps it alive. Failures are ignored. */
    void preconnect(String memberHttp) {
        requestTo(calls.resolveRecordedUrl(memberHttp))
                .path("/version")
                // Without this header, a member in an access migration would list this node as an insecure client.
                .headers(headers -> headers.put(ForwardingAuthenticator.HEADER, ForwardingAuthenticator.UNVERIFIED))
                .timeout(IDLE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .send(result -> {});
    }

    private Request requestTo(String url) {
        URI member = URI.create(url);
        int port = member.getPort() > 0 ? member.getPort() : member.getScheme().equals("https") ? 443 : 80;
        return client.newRequest(member.getHost(), port).scheme(member.getScheme());
    }

    /** Re-encodes the key, so that an unusual encoding cannot violate the HTTP client's URI rules. */
    private static String pathAndQuery(Exchange exchange) {
        RawRequestTarget target = exchange.target();
        Route route = exchange.route();
        String path = route.hasPathVariable()
                ? route.pathBeforeVariable() + PercentEncoding.encode(exchange.pathVariable())
                : target.path();
        if (route.isConsul()) {
            // Only known parameters are sent. A token from the query travels as a header, and only where that is safe.
            return path + "?" + exchange.parameters().encode();
        }
        // A request waits on the node that received it, so that it does not occupy one of the few connections to the
        // leader.
        String query = target.query() == null ? "" : QueryParameters.withoutWait(target.query());
        return query.isEmpty() ? path : path + "?" + query;
    }

    private static String contentType(Exchange exchange) {
        String sent = exchange.header(HttpHeader.CONTENT_TYPE);
        return sent == null ? "application/octet-stream" : sent;
    }

    private long remainingMillis(Exchange exchange) {
        Duration limit = exchange.route().timeoutMin().compareTo(requestTimeout) > 0
                ? exchange.route().timeoutMin()
                : requestTimeout;
        long spentMillis = (System.nanoTime() - exchange.attemptNanos()) / 1_000_000;
        return Math.max(1, limit.toMillis() - spentMillis);
    }

    /**
     * @param withSecrets if false, the leader accepts anonymous requests and this node has already authorized the
     *     client
     */
    private void copyHeaders(Exchange exchange, boolean withSecrets, HttpFields.Mutable headers) {
        for (HttpHeader header : FORWARDED_HEADERS) {
            for (String value : exchange.request().getHeaders().getValuesList(header)) {
                headers.add(header, value);
            }
        }
        for (String name : FORWARDED_HEADER_NAMES) {
            String value = exchange.request().getHeaders().get(name);
            if (value != null) {
                headers.put(name, value);
            }
        }
        headers.put(Exchange.REQUEST_ID, exchange.requestId());
        headers.put(ForwardingAuthenticator.HEADER, withSecrets ? mark.value() : ForwardingAuthenticator.UNVERIFIED);
        if (withSecrets && exchange.authorization() != null) {
            headers.put(HttpHeader.AUTHORIZATION, exchange.authorization());
        }
        headers.put(ForwardedBy.HEADER, ForwardedBy.header(exchange.context().nodeId(), exchange.remoteAddress()));
    }

    private static void relayResponse(Exchange exchange, Result result, byte[] content, Runnable onNoEffect) {
        int status = result.getResponse().getStatus();
        HttpFields headers = result.getResponse().getHeaders();
        byte[] body = content == null ? Exchange.EMPTY : content;
        if (status == ErrorCode.NO_LEADER.httpStatus() && isRetryableOnNextLeader(body)) {
            exchange.unmarkSubmitted();
            onNoEffect.run();
            return;
        }
        if (status == ErrorCode.CONDITION_FAILED.httpStatus() && exchange.continueWaiting()) {
            return;
        }
        for (HttpHeader header : RELAYED_RESPONSE_HEADERS) {
            HttpField field = headers.getField(header);
            if (field != null) {
                exchange.responseHeader(field);
            }
        }
        exchange.respond(status, headers.getField(HttpHeader.CONTENT_TYPE), body);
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

    private static void handleFailure(Exchange exchange, Throwable failure, boolean begun, Runnable onNoEffect) {
        if (!begun) {
            onNoEffect.run();
            return;
        }
        exchange.error(
                exchange.route().effect() == RouteEffect.WRITES ? ErrorCode.OUTCOME_UNKNOWN : ErrorCode.TIMEOUT,
                "the leader did not respond to the forwarded request ("
                        + failure.getClass().getSimpleName() + "); it may still take effect",
                null);
    }

    @Override
    public void close() {
        try {
            client.stop();
        } catch (Exception e) {
            throw new IllegalStateException("cannot stop the client that forwards requests", e);
        }
    }
}
