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

/** Sends an exchange to the leader, with the caller's credentials, and returns its answer to the caller. */
public final class LeaderClient implements AutoCloseable {
    private static final int CONNECTIONS_MAX = 256;
    private static final int QUEUED_MAX = 4096;
    private static final int RESPONSE_BYTES_MAX = 16 << 20;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);
    /**
     * Well below the leader's own limit, which is 20 seconds in versions 1.0 and 1.1: a request sent into a closing
     * connection has an unknown outcome.
     */
    static final Duration IDLE_TIMEOUT = Duration.ofSeconds(10);

    /** Reported by {@link javax.net.ssl.SSLEngine#getSession} until the first handshake is complete. */
    private static final String NO_CIPHER_SUITE = "SSL_NULL_WITH_NULL_NULL";

    private static final List<HttpHeader> FORWARDED_HEADERS =
            List.of(HttpHeader.AUTHORIZATION, HttpHeader.IF_MATCH, HttpHeader.IF_NONE_MATCH);
    private static final List<String> FORWARDED_HEADER_NAMES =
            List.of(ApiHeaders.LEASE, AgentAuditLog.OPERATION, AgentAuditLog.OPERATOR);
    private static final List<HttpHeader> RELAYED_RESPONSE_HEADERS =
            List.of(HttpHeader.ETAG, HttpHeader.RETRY_AFTER, HttpHeader.WWW_AUTHENTICATE, HttpHeader.ALLOW);

    private final HttpClient client;
    private final PeerConnectionPolicy calls;
    private final ForwardingMark mark;
    private final Duration requestTimeout;

    private LeaderClient(HttpClient client, PeerConnectionPolicy calls, ForwardingMark mark, Duration requestTimeout) {
        this.client = client;
        this.calls = calls;
        this.mark = mark;
        this.requestTimeout = requestTimeout;
    }

    /**
     * @param tls how to talk to other nodes, {@code null} for plain HTTP
     * @param mark by which the leader recognizes a forwarded request
     * @param headBytesMax the longest request line with headers that may have to be passed on
     */
    public static LeaderClient start(
            Executor executor,
            SslContextFactory.Client tls,
            PeerConnectionPolicy calls,
            ForwardingMark mark,
            Duration requestTimeout,
            int headBytesMax)
            throws IOException {
        ClientConnector connector = new ClientConnector();
        connector.setSelectors(1);
        connector.setSslContextFactory(tls == null ? new LazyDefaultClientTls() : tls);
        HttpClientTransport transport = new HttpClientTransportOverHTTP(connector);
        // The thread that reads an answer passes it on; else Jetty would wake another one each time.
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
     * @param onNoEffect called if the leader could not be reached, is drained, or is not the leader: then the request certainly had no
     * effect
     */
    void send(Exchange exchange, String leaderHttp, Runnable onNoEffect) {
        String url = calls.resolveRecordedUrl(leaderHttp);
        boolean withSecrets = calls.sendsCredentialsTo(url);
        AtomicBoolean begun = new AtomicBoolean();
        AtomicBoolean written = new AtomicBoolean();
        long startNanos = System.nanoTime();
        Request request = requestTo(url)
                .method(exchange.method())
                .path(pathAndQuery(exchange.target()))
                .timeout(remainingMillis(exchange), TimeUnit.MILLISECONDS)
                // While we wait for an answer, the time limit above applies, which is longer for some routes.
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

    /** Makes or keeps a connection to a member. Nothing comes of a failure. */
    void preconnect(String memberHttp) {
        requestTo(calls.resolveRecordedUrl(memberHttp))
                .path("/version")
                // Or a member that is being closed would list this node among the clients that it is going to refuse.
                .headers(headers -> headers.put(ForwardingMark.HEADER, ForwardingMark.UNVERIFIED))
                .timeout(IDLE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .send(result -> {});
    }

    private Request requestTo(String url) {
        URI member = URI.create(url);
        int port = member.getPort() > 0 ? member.getPort() : member.getScheme().equals("https") ? 443 : 80;
        return client.newRequest(member.getHost(), port).scheme(member.getScheme());
    }

    /** Encoded again: only the key matters, and an unusual encoding must not break the client's URI rules. */
    private static String pathAndQuery(RawRequestTarget target) {
        String path = target.path();
        if (path.startsWith(RouteTable.KEY_PREFIX)) {
            int start = RouteTable.KEY_PREFIX.length();
            path = RouteTable.KEY_PREFIX
                    + PercentEncoding.encode(PercentEncoding.decode(path, start, path.length(), false));
        }
        // A request waits on the node that it came to, and holds none of the few connections to the leader meanwhile.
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

    /** @param withSecrets if not, the leader serves anybody, and this node has checked the client's rights */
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
        headers.put(ForwardingMark.HEADER, withSecrets ? mark.value() : ForwardingMark.UNVERIFIED);
        if (!withSecrets) {
            headers.remove(HttpHeader.AUTHORIZATION);
        }
        headers.put(ForwardedBy.HEADER, ForwardedBy.header(exchange));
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

    /** A leader that is drained or stops refuses before it proposes, and hands over. */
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
