package io.raftkv.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.Json;
import io.raftkv.api.kv.WatchLine;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.SocketFactory;

/** One stream of {@code GET /watch} on a socket of its own. It reads only when asked to, and needs no thread. */
public final class WatchClient implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int CONNECT_MILLIS = 2000;
    /** A small buffer, so that a client that stops reading soon causes backpressure. */
    private static final int RECEIVE_BYTES = 32 << 10;

    private final Socket socket;
    private final InputStream in;
    private final Map<String, String> headers = new HashMap<>();
    private int status;
    private int leftOfChunk;

    private WatchClient(Socket socket) throws IOException {
        this.socket = socket;
        this.in = new BufferedInputStream(socket.getInputStream(), 2048);
    }

    /** Opens a watch, and waits for the response headers. Each request header is a line without its terminator. */
    public static WatchClient open(String url, String... headers) throws IOException {
        return open(SocketFactory.getDefault(), TIMEOUT, url, headers);
    }

    /** @param timeout for each read */
    public static WatchClient open(SocketFactory sockets, Duration timeout, String url, String... headers)
            throws IOException {
        URI uri = URI.create(url);
        Socket socket = sockets.createSocket();
        try {
            socket.setReceiveBufferSize(RECEIVE_BYTES);
            socket.setTcpNoDelay(true);
            socket.connect(new InetSocketAddress(uri.getHost(), uri.getPort()), CONNECT_MILLIS);
            socket.setSoTimeout((int) timeout.toMillis());
            StringBuilder head = new StringBuilder("GET " + url.substring(url.indexOf("/watch")) + " HTTP/1.1\r\n");
            Stream.concat(Stream.of("Host: localhost"), Stream.of(headers))
                    .forEach(header -> head.append(header).append("\r\n"));
            socket.getOutputStream().write((head + "\r\n").getBytes(StandardCharsets.UTF_8));
            WatchClient client = new WatchClient(socket);
            client.readHead();
            return client;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    private void readHead() throws IOException {
        status = Integer.parseInt(headLine().split(" ", -1)[1]);
        for (String line = headLine(); !line.isEmpty(); line = headLine()) {
            int colon = line.indexOf(':');
            headers.put(
                    line.substring(0, colon).toLowerCase(Locale.ROOT),
                    line.substring(colon + 1).strip());
        }
    }

    public int status() {
        return status;
    }

    /** @param name in lowercase */
    public String header(String name) {
        return headers.get(name);
    }

    /** Reads the body of an error response. */
    public JsonNode refusal() throws IOException {
        return Json.mapper().readTree(in.readNBytes(Integer.parseInt(header("content-length"))));
    }

    /**
     * Returns the next raw line, or {@code null} if the stream has ended cleanly.
     *
     * @throws IOException if the connection is lost or the read times out
     */
    public String text() throws IOException {
        if (status != 200) {
            throw new AssertionError("no stream: " + status + " " + refusal());
        }
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        while (true) {
            if (leftOfChunk == 0) {
                String size = headLine();
                leftOfChunk = Integer.parseInt(size.isEmpty() ? headLine() : size, 16);
                if (leftOfChunk == 0) {
                    return null;
                }
            }
            leftOfChunk--;
            int next = read();
            if (next == '\n') {
                return line.toString(StandardCharsets.UTF_8);
            }
            line.write(next);
        }
    }

    /** @throws EOFException if there is none */
    public WatchLine next() throws IOException {
        String text = text();
        if (text == null) {
            throw new EOFException("the stream has ended");
        }
        return Json.mapper().readValue(text, WatchLine.class);
    }

    /** The next line that is more than a bookmark. */
    public WatchLine nextNonBookmark() throws IOException {
        while (true) {
            WatchLine line = next();
            if (line.changes() != null || line.reset() != null || line.end() != null) {
                return line;
            }
        }
    }

    /** Reads to the end of the stream, and returns the code with which it ended. */
    public String end() throws IOException {
        while (true) {
            String end = next().end();
            if (end != null) {
                assertThat(text()).as("a line behind the last one").isNull();
                return end;
            }
        }
    }

    private String headLine() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = read(); next != '\n'; next = read()) {
            line.append((char) next);
        }
        return line.toString().strip();
    }

    private int read() throws IOException {
        int next = in.read();
        if (next < 0) {
            throw new EOFException("the connection was closed in the middle of the answer");
        }
        return next;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
