package io.raftkv.ctl.base.client;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Optional;
import javax.net.SocketFactory;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpStatus;
import org.apache.hc.core5.http.impl.DefaultConnectionReuseStrategy;
import org.apache.hc.core5.http.io.HttpClientConnection;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;
import org.apache.hc.core5.http.message.MessageSupport;
import org.apache.hc.core5.util.Timeout;

/** One HTTP/1.1 connection, used by one request at a time. A failure closes the connection. */
final class HttpConnection implements Closeable {
    /** The limit on a buffered body depends on the heap, because values can be too large for a small heap. */
    static final int BODY_BYTES_MAX =
            (int) Math.min(512 << 20, Runtime.getRuntime().maxMemory() / 4);

    private static final int CONNECT_TIMEOUT_MILLIS = 3000;
    private static final Duration STALE_CHECK_AFTER = Duration.ofMillis(200);

    private final Endpoint endpoint;
    private final Socket tcp;
    /** Either {@link #tcp} itself or a TLS socket layered on it. */
    private final Socket socket;

    private final HttpClientConnection http;
    private Deadline staleCheck = Deadline.in(STALE_CHECK_AFTER);
    private Optional<HttpReply> identity = Optional.empty();
    private boolean reusable;

    private HttpConnection(Endpoint endpoint, Socket tcp, Socket socket) throws IOException {
        this.endpoint = endpoint;
        this.tcp = tcp;
        this.socket = socket;
        this.http = new StrictClientConnection(socket);
    }

    /** Connects to the first of the host's addresses that accepts the connection. */
    static HttpConnection open(Endpoint endpoint, TlsConnector tls, Deadline deadline) throws IOException {
        IOException last = null;
        for (InetAddress address : InetAddress.getAllByName(endpoint.socketHost())) {
            Socket tcp = SocketFactory.getDefault().createSocket();
            try {
                tcp.setTcpNoDelay(true);
                tcp.connect(
                        new InetSocketAddress(address, endpoint.port()),
                        Math.min(CONNECT_TIMEOUT_MILLIS, deadline.remainingMillis()));
                return new HttpConnection(
                        endpoint, tcp, endpoint.secure() ? handshake(endpoint, tls, tcp, deadline) : tcp);
            } catch (IOException e) {
                tcp.close();
                last = e;
            }
        }
        throw last;
    }

    private static Socket handshake(Endpoint endpoint, TlsConnector tls, Socket tcp, Deadline deadline)
            throws IOException {
        try {
            return SocketTimer.within(deadline, tcp, () -> tls.handshake(tcp, endpoint.socketHost(), endpoint.port()));
        } catch (SocketTimeoutException e) {
            throw new HandshakeTimeoutException(endpoint, e);
        }
    }

    /** Sends a request and reads the whole response. */
    HttpReply send(HttpCall call, Deadline deadline) throws TransportException {
        HttpReply reply = within(deadline, () -> buffer(exchange(call)));
        identity = reply.clusterTag().map(tag -> reply.withoutBody());
        staleCheck = Deadline.in(STALE_CHECK_AFTER);
        return reply;
    }

    /** Sends a request, and leaves the body of a successful response unread. */
    StreamedReply stream(HttpCall call, Deadline deadline, Duration stallTimeout) throws TransportException {
        return within(deadline, () -> {
            ClassicHttpResponse response = exchange(call);
            HttpReply head = HttpReply.of(response, new byte[0]);
            if (!head.isSuccess()) {
                return new StreamedReply(buffer(response), InputStream.nullInputStream(), this);
            }
            socket.setSoTimeout((int) stallTimeout.toMillis());
            return new StreamedReply(head, body(response), this);
        });
    }

    private <T> T within(Deadline deadline, SocketTimer.Operation<T> operation) throws TransportException {
        try {
            return SocketTimer.within(deadline, tcp, operation);
        } catch (IOException e) {
            close();
            throw TransportException.afterSending(endpoint, e);
        }
    }

    /** Reads the response even if the write fails, because a server may reject a request before it has read the body. */
    private ClassicHttpResponse exchange(HttpCall call) throws IOException {
        ClassicHttpRequest request = request(call);
        try {
            http.sendRequestHeader(request);
            http.sendRequestEntity(request);
            http.flush();
        } catch (IOException | HttpException writeError) {
            reusable = false;
            return receive();
        }
        ClassicHttpResponse response = receive();
        reusable = DefaultConnectionReuseStrategy.INSTANCE.keepAlive(request, response, null);
        return response;
    }

    private ClassicHttpResponse receive() throws IOException {
        try {
            ClassicHttpResponse response = http.receiveResponseHeader();
            while (response.getCode() < HttpStatus.SC_SUCCESS) {
                response = http.receiveResponseHeader();
            }
            if (MessageSupport.canResponseHaveBody(response)) {
                http.receiveResponseEntity(response);
            }
            return response;
        } catch (HttpException | IllegalArgumentException e) { // HttpCore throws the latter for the status 000.
            throw new IOException("the response is not HTTP; check the port", e);
        }
    }

    private ClassicHttpRequest request(HttpCall call) {
        // The other constructors would parse and normalize the target.
        ClassicHttpRequest request = new BasicClassicHttpRequest(call.method(), null, null, call.target());
        request.addHeader("Host", endpoint.authority());
        request.addHeader("User-Agent", UserAgent.VALUE);
        call.headers().forEach(request::addHeader);
        if (call.body().length > 0 || !call.isRead()) {
            request.addHeader("Content-Length", call.body().length);
            request.setEntity(new ByteArrayEntity(call.body(), null));
        }
        return request;
    }

    /** Reads the body into a buffer that grows as data arrives, because an announced length may be false. */
    private HttpReply buffer(ClassicHttpResponse response) throws IOException {
        InputStream body = body(response);
        byte[] bytes = body.readNBytes(BODY_BYTES_MAX);
        if (body.read() >= 0) {
            throw TransportException.responseTooLarge(endpoint, BODY_BYTES_MAX);
        }
        return HttpReply.of(response, bytes);
    }

    private static InputStream body(ClassicHttpResponse response) throws IOException {
        return response.getEntity() == null
                ? InputStream.nullInputStream()
                : response.getEntity().getContent();
    }

    InetAddress address() {
        return tcp.getInetAddress();
    }

    /** Returns the head of the latest response, if that response named a cluster. */
    Optional<HttpReply> identity() {
        return identity;
    }

    /** Returns whether another request may follow the latest response. */
    boolean isReusable() {
        return reusable;
    }

    /** Returns whether the server closed the connection while it was idle, or sent unexpected data. */
    boolean isStale() {
        try {
            return staleCheck.isExpired() && http.isDataAvailable(Timeout.ONE_MILLISECOND);
        } catch (IOException closed) {
            return true;
        }
    }

    @Override
    public void close() {
        SocketTimer.discard(socket);
    }
}
