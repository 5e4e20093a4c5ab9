package io.raftkv.ctl.base.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.raftkv.util.DaemonThreads;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;

/** A server on loopback that runs a script on each connection, and then closes the connection. */
final class ScriptedServer implements Closeable {
    /** The start of an agent's successful response, without any header that frames the body. */
    static final String OK = "HTTP/1.1 200 OK\r\nX-Raftkv-Cluster: 7f3a0000-0000-4000-8000-000000000001/1\r\n";

    private static final int TRICKLE_INTERVAL_MILLIS = 50;

    private final ServerSocket listener = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());

    interface Script {
        void run(Peer client) throws Exception;
    }

    record Peer(Socket socket, BufferedReader lines) {
        /** Reads a request's head and returns its first line. */
        String readRequest() throws IOException {
            String first = lines.readLine();
            String line = first;
            while (line != null && !line.isEmpty()) {
                line = lines.readLine();
            }
            return first;
        }

        void send(String text) throws IOException {
            send(text.getBytes(ISO_8859_1));
        }

        void send(byte[] bytes) throws IOException {
            socket.getOutputStream().write(bytes);
        }

        /** Sends one byte at a time until the client disconnects. */
        void trickle() throws IOException {
            socket.setSoTimeout(TRICKLE_INTERVAL_MILLIS);
            while (true) {
                try {
                    if (lines.read() < 0) {
                        return;
                    }
                } catch (SocketTimeoutException stillConnected) {
                    send("x");
                }
            }
        }
    }

    ScriptedServer(Script script) throws IOException {
        DaemonThreads.start("scripted-server", () -> {
            while (!listener.isClosed()) {
                try (Socket socket = listener.accept()) {
                    script.run(new Peer(
                            socket, new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1))));
                } catch (Exception disconnected) {
                    // The tests check what the client saw.
                }
            }
        });
    }

    /** Returns a server that sends the same bytes in response to every request. */
    static ScriptedServer responding(String response) throws IOException {
        return new ScriptedServer(client -> {
            client.readRequest();
            client.send(response);
        });
    }

    String url() {
        return "http://127.0.0.1:" + listener.getLocalPort();
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
