package io.raftkv.ctl.overload;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.http.RawClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** The behavior that clients of the native API and the Consul API share. */
abstract class HttpApiClient implements ApiClient {
    private final int port;
    private final String authorization;
    private final List<RawClient> leaked = new ArrayList<>();

    /** The key of this client's lock. Its other keys begin with this text. */
    final String name;

    HttpApiClient(int port, String name, String secret) {
        this.port = port;
        this.name = name;
        this.authorization = "Authorization: Bearer " + secret;
    }

    abstract String keyPath(String key);

    abstract String listPath(String prefix);

    /** Returns a request that waits for the next change of an existing key. */
    abstract String watchPath(String key) throws IOException;

    abstract void renewLock() throws IOException;

    abstract int overloadStatus();

    @Override
    public void work() throws IOException {
        renewLock();
        String key = name + "/watched";
        succeed("PUT", keyPath(key), "before");
        try (RawClient watch = start("GET", watchPath(key), 0)) {
            succeed("PUT", keyPath(key), "after");
            assertThat(watch.answer(false).text()).contains(key);
        }
        assertThat(succeed("GET", listPath(name), "").text()).contains(key);
        assertThat(succeed("GET", keyPath(LARGE_PREFIX + 0), "").body().length)
                .isGreaterThanOrEqualTo(LARGE_VALUE.length());
    }

    @Override
    public void leakWatch() throws IOException {
        leaked.add(start("GET", watchPath(LARGE_PREFIX), 0));
    }

    @Override
    public void leakConnection() throws IOException {
        RawClient connection = start("GET", keyPath(LARGE_PREFIX), 0);
        leaked.add(connection);
        assertThat(connection.answer(false).status()).isEqualTo(200);
    }

    @Override
    public Pending startList() throws IOException {
        return pending(start("GET", listPath(LARGE_PREFIX), 0), "");
    }

    /** Withholds the value's last byte, so that all writes of a burst are in progress at once. */
    @Override
    public Pending startPut(String value) throws IOException {
        RawClient connection = start("PUT", keyPath(name), value.length() + 1);
        connection.send(value);
        return pending(connection, "x");
    }

    @Override
    public void close() throws IOException {
        for (RawClient connection : leaked) {
            connection.close();
        }
    }

    RawClient.Answer succeed(String method, String target, String body) throws IOException {
        try (RawClient connection = start(method, target, body.length())) {
            connection.send(body);
            RawClient.Answer response = connection.answer(false);
            assertThat(response.status())
                    .as(() -> method + " " + target + ": " + response.text())
                    .isBetween(200, 204);
            return response;
        }
    }

    private Pending pending(RawClient connection, String restOfBody) {
        leaked.add(connection);
        return () -> {
            try (connection) {
                connection.send(restOfBody);
                assertThat(Integer.parseInt(connection.statusLine().split(" ", -1)[1]))
                        .isIn(200, 201, overloadStatus());
            }
        };
    }

    private RawClient start(String method, String target, int bodyBytes) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(60_000);
        socket.setTcpNoDelay(true);
        RawClient connection = RawClient.over(socket).readingChunks();
        connection.send(String.join(
                "\r\n",
                method + " " + target + " HTTP/1.1",
                "Host: localhost",
                authorization,
                "Content-Length: " + bodyBytes,
                "",
                ""));
        return connection;
    }
}
