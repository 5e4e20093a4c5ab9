package io.raftkv.http;

import java.time.Duration;
import java.util.concurrent.Executor;
import org.eclipse.jetty.http.HttpCompliance;
import org.eclipse.jetty.http.HttpParser;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.internal.HttpConnection;

/**
 * Keeps the request target away from Jetty's URI parser. With every compliance violation allowed, that parser still
 * refuses {@code %00} and paths whose {@code ..} leads above the root, and both are keys here. Jetty sees {@code /} for
 * each request; {@link #target} is what was sent.
 *
 * <p>A connection serves one request at a time, in order, so one field is enough.
 */
public final class RawTargetConnection extends HttpConnection {
    private static final String PLACEHOLDER = "/";

    private final ClientSocket socket;
    private volatile String target = PLACEHOLDER;
    // Set while the constructor of the superclass runs: an initializer here would undo that.
    private HttpParser.RequestHandler requestHandler;

    RawTargetConnection(HttpConfiguration configuration, Connector connector, EndPoint endPoint) {
        super(configuration, connector, endPoint);
        this.socket = ClientSocket.of(endPoint);
    }

    /** With this, Jetty looks for the next request after an answer that came from another thread, as nearly all do. */
    @Override
    protected Executor getExecutor() {
        // The constructor of the superclass asks too.
        return socket == null ? super.getExecutor() : socket::executeSoon;
    }

    /** See {@link ClientSocket#execute}. */
    void execute(Runnable task) {
        socket.execute(task);
    }

    public ClientSocket socket() {
        return socket;
    }

    /**
     * From its second request on, Jetty keeps 100 KiB for a connection to recognise its headers. Only as many connections
     * as {@code limits.max_connections} allows can have that. Not to be called while a request is being parsed.
     */
    void disableHeaderCache() {
        getParser().setHeaderCacheSize(0);
    }

    boolean isEncrypted() {
        return getEndPoint() instanceof SslConnection.SslEndPoint;
    }

    /** The target of the request being served, as sent. */
    public String target() {
        return target;
    }

    /** Looked at by another thread, so it may be a moment late; the caller looks again. */
    boolean isInHeadersLongerThan(Duration limit, long nowNanos) {
        HttpParser parser = getParser();
        // First, because the request may end while we look. Between requests it is 0, which is no time long ago.
        long startNanos = parser.getBeginNanoTime();
        return startNanos != 0
                && nowNanos - startNanos > limit.toNanos()
                && !parser.isStart()
                && parser.inHeaderState()
                && parser.getBeginNanoTime() == startNanos;
    }

    @Override
    protected HttpStreamOverHTTP1 newHttpStream(String method, String uri, HttpVersion version) {
        target = uri;
        ((ChunkWatchingParser) getParser()).lastChunkSeen = false;
        return super.newHttpStream(method, PLACEHOLDER, version);
    }

    /**
     * Whether the last chunk of the request being served has come, without which a chunked body is not whole (RFC 9112,
     * section 8). Jetty reports its end also when the client goes away after the carriage return behind any chunk.
     */
    boolean isLastChunkSeen() {
        return ((ChunkWatchingParser) getParser()).lastChunkSeen;
    }

    @Override
    protected HttpParser newHttpParser(HttpCompliance compliance) {
        HttpParser parser =
                new ChunkWatchingParser(requestHandler, getHttpConfiguration().getRequestHeaderSize(), compliance);
        parser.setHeaderCacheSize(getHttpConfiguration().getHeaderCacheSize());
        parser.setHeaderCacheCaseSensitive(getHttpConfiguration().isHeaderCacheCaseSensitive());
        return parser;
    }

    @Override
    protected RequestHandler newRequestHandler() {
        RequestHandler handler = super.newRequestHandler();
        requestHandler = handler;
        return handler;
    }

    private static final class ChunkWatchingParser extends HttpParser {
        private volatile boolean lastChunkSeen;

        ChunkWatchingParser(RequestHandler handler, int headBytesMax, HttpCompliance compliance) {
            super(handler, headBytesMax, compliance);
        }

        @Override
        protected void setState(State state) {
            lastChunkSeen |= state == State.TRAILER;
            super.setState(state);
        }
    }
}
