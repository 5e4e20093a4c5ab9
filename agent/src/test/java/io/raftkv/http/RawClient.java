package io.raftkv.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.Json;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * An HTTP/1.1 client on a plain socket. It sends exactly the given bytes, including malformed requests that a client
 * library would reject.
 */
public final class RawClient implements AutoCloseable {
    private final Socket socket;
    private final InputStream in;
    private boolean readsChunks;

    private RawClient(Socket socket) throws IOException {
        this.socket = socket;
        this.in = socket.getInputStream();
    }

    public static RawClient connect(int port) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(15_000);
        // Without TCP_NODELAY, the body waits about 40 ms for the server's delayed ACK of the headers.
        socket.setTcpNoDelay(true);
        return new RawClient(socket);
    }

    public static RawClient over(Socket socket) throws IOException {
        return new RawClient(socket);
    }

    /**
     * @param headers complete header lines without line terminators
     */
    public Answer request(String method, String target, byte[] body, String... headers) throws IOException {
        StringBuilder head = new StringBuilder(method + " " + target + " HTTP/1.1\r\nHost: localhost\r\n");
        for (String header : headers) {
            head.append(header).append("\r\n");
        }
        if (body != null) {
            head.append("Content-Length: ").append(body.length).append("\r\n");
        }
        send(head.append("\r\n").toString());
        if (body != null) {
            socket.getOutputStream().write(body);
        }
        return answer(method.equals("HEAD"));
    }

    public Answer get(String target, String... headers) throws IOException {
        return request("GET", target, null, headers);
    }

    public Answer put(String target, String body, String... headers) throws IOException {
        return request("PUT", target, body.getBytes(StandardCharsets.UTF_8), headers);
    }

    public Answer post(String target, String body, String... headers) throws IOException {
        return request("POST", target, body.getBytes(StandardCharsets.UTF_8), headers);
    }

    public void send(String text) throws IOException {
        send(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    public void send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
        socket.getOutputStream().flush();
    }

    public void shutdownOutput() throws IOException {
        socket.shutdownOutput();
    }

    /** Blocks for the next byte, and returns whether the server closed the connection instead of sending one. */
    public boolean isClosedByServer() throws IOException {
        return in.read() < 0;
    }

    /** Reads until the server closes the connection, and returns the number of bytes read, or 0 after a reset. */
    public int drainUntilClosed() throws IOException {
        try {
            return in.readAllBytes().length;
        } catch (SocketException e) {
            return 0;
        }
    }

    /** Returns the next response's status line and skips its headers. */
    public String statusLine() throws IOException {
        String status = line();
        while (!line().isEmpty()) {
            continue;
        }
        return status;
    }

    /** Reads the next response. {@code head} must be true if the request was a HEAD, whose response has no body. */
    public Answer answer(boolean head) throws IOException {
        String statusLine = line();
        Map<String, String> headers = new TreeMap<>();
        for (String line = line(); !line.isEmpty(); line = line()) {
            int colon = line.indexOf(':');
            headers.put(
                    line.substring(0, colon).toLowerCase(Locale.ROOT),
                    line.substring(colon + 1).trim());
        }
        int status = Integer.parseInt(statusLine.split(" ")[1]);
        if (status == 100) {
            return answer(head);
        }
        if (!head && readsChunks && "chunked".equals(headers.get("transfer-encoding"))) {
            return new Answer(status, headers, chunks());
        }
        int length = Integer.parseInt(headers.getOrDefault("content-length", "0"));
        return new Answer(status, headers, head ? new byte[0] : in.readNBytes(length));
    }

    /** Includes chunked bodies in responses. By default, the caller reads them as a stream. */
    public RawClient readingChunks() {
        readsChunks = true;
        return this;
    }

    /** Reads a chunked body, and throws if the connection ends before the terminating chunk. */
    public byte[] chunks() throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        int size;
        do {
            size = Integer.parseInt(line(), 16);
            body.write(in.readNBytes(size));
            line();
        } while (size > 0);
        return body.toByteArray();
    }

    String line() throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        while (true) {
            int b = in.read();
            if (b < 0) {
                throw new EOFException("the server closed the connection after: " + line);
            }
            if (b == '\n') {
                return line.toString(StandardCharsets.ISO_8859_1).stripTrailing();
            }
            line.write(b);
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }

    /**
     * @param headers the response headers, keyed by lowercase name
     */
    public record Answer(int status, Map<String, String> headers, byte[] body) {
        public String text() {
            return new String(body, StandardCharsets.UTF_8);
        }

        public JsonNode json() {
            try {
                return Json.mapper().readTree(body);
            } catch (IOException e) {
                throw new UncheckedIOException("the body is not JSON: " + text(), e);
            }
        }

        public String code() {
            return json().path("code").asText();
        }

        public String header(String name) {
            return headers.get(name.toLowerCase(Locale.ROOT));
        }
    }
}
