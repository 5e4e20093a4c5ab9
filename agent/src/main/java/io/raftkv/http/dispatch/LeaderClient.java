package io.raftkv.http.dispatch;

import io.raftkv.http.Exchange;
import io.raftkv.http.ForwardingAuthenticator;
import io.raftkv.http.ServerLimits;
import io.raftkv.http.codec.RoutePaths;
import io.raftkv.http.connection.LazyDefaultClientTls;
import io.raftkv.limit.Permit;
import io.raftkv.limit.SharedLimit;
import io.raftkv.node.cluster.PeerConnectionPolicy;
import io.raftkv.node.member.PeerConnectionPool;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.client.BufferingResponseListener;
import org.eclipse.jetty.client.BytesRequestContent;
import org.eclipse.jetty.client.HttpClient;
import org.eclipse.jetty.client.HttpClientTransport;
import org.eclipse.jetty.client.Request;
import org.eclipse.jetty.client.Response;
import org.eclipse.jetty.client.Result;
import org.eclipse.jetty.client.transport.HttpClientTransportOverHTTP;
import org.eclipse.jetty.http.HttpCookieStore;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.ClientConnector;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.Invocable.InvocationType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends forwarded requests to the leader, individually or in batches. */
public final class LeaderClient implements AutoCloseable {
    /** Further requests wait on this node, because they would use up the leader's limits. */
    static final int IN_FLIGHT_MAX = 256;

    private static final int RESERVE = (int) ServerLimits.reserveAbove(IN_FLIGHT_MAX);
    /** A request counts once more for each multiple of this size, up to half of the reserve. */
    private static final int BYTES_PER_REQUEST = 32 << 10;

    private static final int QUEUED_MAX = 4096;
    private static final int RESPONSE_BYTES_MAX = 16 << 20;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);
    /**
     * Well below the leader's idle timeout (20 seconds in versions 1.0 and 1.1), because a request sent on a closing
     * connection has an unknown outcome.
     */
    static final Duration IDLE_TIMEOUT = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(LeaderClient.class);

    private final HttpClient client;
    private final PeerConnectionPolicy calls;
    private final ForwardingAuthenticator mark;
    private final Duration requestTimeout;

    /** Keyed by URL, so that writes to an unresponsive former leader do not delay writes to its successor. */
    private final Map<String, Destination> destinations = new ConcurrentHashMap<>();

    private record Destination(SharedLimit inFlight, ForwardBatcher batcher) {}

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
        transport.setConnectionPoolFactory(PeerConnectionPool::new);
        HttpClient client = new HttpClient(transport);
        client.setExecutor(executor);
        client.setRequestBufferSize(headBytesMax);
        client.setConnectTimeout(CONNECT_TIMEOUT.toMillis());
        client.setMaxConnectionsPerDestination(IN_FLIGHT_MAX + RESERVE);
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
        Optional<String> identity = exchange.connection()
                .certificateName()
                .filter(name -> url.startsWith("https://"))
                .flatMap(mark::signIdentity);
        PendingForward forward = new PendingForward(exchange, url, proofFor(url), identity, onNoEffect);
        Destination leader = destinations.computeIfAbsent(
                url,
                unused -> new Destination(
                        SharedLimit.unreported(IN_FLIGHT_MAX, RESERVE), new ForwardBatcher(this::sendBatch)));
        Permit turn = leader.inFlight().permitFor(exchange.client());
        forward.whenEnded(turn::close);
        int weight = Math.min(RESERVE / 2, 1 + exchange.body().length / BYTES_PER_REQUEST);
        exchange.whenForwardable(turn, weight, () -> {
            if (leader.batcher().accepts(forward)) {
                leader.batcher().add(forward);
            } else {
                sendSingle(forward);
            }
        });
    }

    private Optional<String> proofFor(String url) {
        return calls.sendsCredentialsTo(url) ? Optional.of(mark.value()) : Optional.empty();
    }

    private void sendSingle(PendingForward forward) {
        submit(forward.request(), List.of(forward), new BufferingResponseListener(RESPONSE_BYTES_MAX) {
            private boolean charged;

            /** Jetty calls this method again for each part of the content. */
            @Override
            public void onContentSource(Response response, Content.Source content) {
                if (charged) {
                    super.onContentSource(response, content);
                    return;
                }
                charged = true;
                long bytes = Math.max(0, response.getHeaders().getLongField(HttpHeader.CONTENT_LENGTH));
                forward.whenBufferable(response, bytes, () -> super.onContentSource(response, content));
            }

            @Override
            public void onComplete(Result result) {
                if (result.isSucceeded()) {
                    forward.relay(
                            result.getResponse().getStatus(),
                            result.getResponse().getHeaders(),
                            Objects.requireNonNullElse(getContent(), Exchange.EMPTY));
                } else {
                    forward.failUnlessRelayed(result);
                }
            }
        });
    }

    private void sendBatch(List<PendingForward> batch) {
        if (batch.size() == 1) {
            sendSingle(batch.get(0));
            return;
        }
        String url = batch.get(0).url();
        HttpFields.Mutable headers = HttpFields.build()
                .put(ForwardingAuthenticator.HEADER, proofFor(url).orElse(ForwardingAuthenticator.UNVERIFIED));
        calls.config()
                .auth()
                .clusterToken()
                .filter(token -> calls.sendsCredentialsTo(url))
                .ifPresent(token -> headers.put(HttpHeader.AUTHORIZATION, "Bearer " + token.value()));
        byte[] body = ForwardBatchCodec.encodeRequests(
                batch.stream().map(PendingForward::request).toList());
        submit(
                new ForwardedRequest("POST", RoutePaths.FORWARD, headers, body),
                batch,
                new BatchResponseReader(batch, () -> resendIndividually(batch)));
    }

    private void resendIndividually(List<PendingForward> batch) {
        String url = batch.get(0).url();
        LOG.debug("the leader rejected a batch, forwarding requests individually leader={}", url);
        destinations.get(url).batcher().suspend();
        batch.forEach(PendingForward::reset);
        batch.forEach(this::sendSingle);
    }

    /**
     * Sends one HTTP request on behalf of {@code forwards}, unless any of them times out before it has a connection.
     */
    private void submit(ForwardedRequest message, List<PendingForward> forwards, Response.CompleteListener listener) {
        long timeoutMillis = 1;
        for (PendingForward forward : forwards) {
            timeoutMillis = Math.max(timeoutMillis, remainingMillis(forward.exchange()));
        }
        try {
            requestTo(forwards.get(0).url())
                    .method(message.method())
                    .path(message.target())
                    .timeout(timeoutMillis, TimeUnit.MILLISECONDS)
                    // The timeout above always expires first. With zero here, Jetty would abort a request that was
                    // sent just as its pooled connection's idle timeout expired.
                    .idleTimeout(timeoutMillis + IDLE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .headers(headers -> headers.add(message.headers()))
                    // An idle connection keeps its last chunk reachable, so that chunk is empty.
                    .body(message.body().length == 0 ? null : new BytesRequestContent(message.body(), Exchange.EMPTY))
                    .onRequestBegin(request -> begin(request, forwards))
                    .onRequestCommit(request -> forwards.forEach(PendingForward::onHeadersWritten))
                    .send(listener);
        } catch (RuntimeException e) {
            forwards.forEach(forward -> forward.reject(e));
        }
    }

    private static void begin(Request request, List<PendingForward> forwards) {
        for (PendingForward forward : forwards) {
            if (!forward.tryBegin()) {
                forwards.forEach(PendingForward::reset);
                request.abort(new CancellationException("a request completed before it could be forwarded"));
                return;
            }
        }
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

    private long remainingMillis(Exchange exchange) {
        Duration limit = exchange.route().timeoutMin().compareTo(requestTimeout) > 0
                ? exchange.route().timeoutMin()
                : requestTimeout;
        long spentMillis = (System.nanoTime() - exchange.attemptNanos()) / 1_000_000;
        return limit.toMillis() - spentMillis;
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
