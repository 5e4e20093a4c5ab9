package io.raftkv.http.connection;

import java.time.Duration;
import java.util.concurrent.Executor;
import org.eclipse.jetty.http.HttpCompliance;
import org.eclipse.jetty.http.HttpParser;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.internal.HttpConnection;

/**
 * An HTTP connection that bypasses Jetty's URI parser. Even with every compliance violation allowed, that parser
 * rejects {@code %00} and paths whose {@code ..} escapes the root, both of which are valid keys. Jetty sees {@code /}
 * for every request, and {@link #target} returns the original target.
 *
 * <p>A connection serves one request at a time, in order, so one field is enough.
 */
public final class RawTargetConnection extends HttpConnection {
    private static final String PLACEHOLDER = "/";

    private final ClientSocket socket;
    private volatile String target = PLACEHOLDER;
    // Set during the superclass constructor. A field initializer would overwrite it.
    private HttpParser.RequestHandler requestHandler;

    RawTargetConnection(HttpConfiguration configuration, Connector connector, EndPoint endPoint) {
        super(configuration, connector, endPoint);
        this.socket = ClientSocket.of(endPoint);
    }

    /**
     * Returns the executor on which Jetty reads the next request after a response from another thread, which is the
     * usual case.
     */
    @Override
    protected Executor getExecutor() {
        // The superclass constructor also calls this method.
        return socket == null ? super.getExecutor() : socket::executeSoon;
    }

    public ClientSocket socket() {
        return socket;
    }

    /** Returns the current request's target exactly as sent. */
    public String target() {
        return target;
    }

    /**
     * Returns whether reading the headers has exceeded the limit. Called from another thread, so the result may lag;
     * the caller checks periodically.
     */
    public boolean isInHeadersLongerThan(Duration limit, long nowNanos) {
        HttpParser parser = getParser();
        // Read this first, because the request may end concurrently. Between requests it is 0, which is not a
        // timestamp.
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
     * Returns whether the current request's last chunk has arrived, without which a chunked body is incomplete (RFC
     * 9112, section 8). Jetty also reports the end of the body if the client disconnects after the carriage return that
     * follows any chunk.
     */
    public boolean isLastChunkSeen() {
        return ((ChunkWatchingParser) getParser()).lastChunkSeen;
    }

    @Override
    protected HttpParser newHttpParser(HttpCompliance compliance) {
        HttpParser parser =
                new ChunkWatchingParser(requestHandler, getHttpConfiguration().getRequestHeaderSize(), compliance);
        // Jetty's header cache takes 100 KiB per connection, is no faster than parsing, and ignores the case of tokens.
        parser.setHeaderCacheSize(0);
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
