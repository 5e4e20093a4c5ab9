package io.raftkv.main;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import javax.net.SocketFactory;

/**
 * A single-connection HTTP client that sends JIT warm-up requests to a server in this process. It avoids Jetty's
 * client, which shares parser and buffer code with the server and would skew the JIT profile toward client use.
 */
public final class LoopbackClient implements AutoCloseable {
    public static final String ADDRESS = "127.0.0.1";

    private static final int READ_TIMEOUT_MILLIS = 120_000;
    private static final String LENGTH = "Content-Length: ";
    private static final String CHUNKED = "Transfer-Encoding: chunked";

    private final Socket socket;
    private final InputStream input;
    private final String headers;

    /** @param token empty for none */
    public LoopbackClient(SocketFactory sockets, int port, String token) throws IOException {
        socket = sockets.createSocket(InetAddress.getByName(ADDRESS), port);
        socket.setSoTimeout(READ_TIMEOUT_MILLIS);
        input = new BufferedInputStream(socket.getInputStream());
        headers = "Host: " + ADDRESS + ":" + port + "\r\n"
                + (token.isEmpty() ? "" : "Authorization: Bearer " + token + "\r\n");
    }

    /** @param request the method and target, such as {@code GET /health}; the request and body must be ASCII */
    public LoopbackResponse send(String request, String body) throws IOException {
        String type = body.startsWith("{") ? "Content-Type: application/json\r\n" : "";
        String length = request.startsWith("P") ? LENGTH + body.length() + "\r\n" : "";
        socket.getOutputStream()
                .write((request + " HTTP/1.1\r\n" + headers + type + length + "\r\n" + body)
                        .getBytes(StandardCharsets.US_ASCII));

        int status = Integer.parseInt(line().substring("HTTP/1.1 ".length(), "HTTP/1.1 200".length()));
        int bytes = 0;
        boolean chunked = false;
        for (String header = line(); !header.isEmpty(); header = line()) {
            if (header.startsWith(LENGTH)) {
                bytes = Integer.parseInt(header.substring(LENGTH.length()));
            }
            chunked |= header.equals(CHUNKED);
        }
        return new LoopbackResponse(status, chunked ? readChunks() : readText(bytes));
    }

    private String readChunks() throws IOException {
        StringBuilder body = new StringBuilder();
        int bytes;
        do {
            bytes = Integer.parseInt(line(), 16);
            body.append(readText(bytes));
            line();
        } while (bytes > 0);
        return body.toString();
    }

    private String readText(int bytes) throws IOException {
        return new String(input.readNBytes(bytes), StandardCharsets.UTF_8);
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = input.read(); next != '\n'; next = input.read()) {
            if (next < 0) {
                throw new EOFException("the agent closed the connection");
            }
            line.append((char) next);
        }
        return line.substring(0, line.length() - 1);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
