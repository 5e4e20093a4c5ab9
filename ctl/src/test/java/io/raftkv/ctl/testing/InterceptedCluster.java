package io.raftkv.ctl.testing;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.raftkv.api.ExitCode;
import io.raftkv.api.kv.BatchGetRequest;
import io.raftkv.command.Bytes;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.KeyTtl;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.service.keys.AgentKeyState;
import io.raftkv.ctl.service.keys.KeyCursor;
import io.raftkv.ctl.service.keys.KeyRecord;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * A fake cluster behind a proxy, with which a test can act between a command's requests. To the cluster, a command
 * whose connection is cut permanently is the same as a killed command.
 */
public final class InterceptedCluster implements AutoCloseable {
    /** The fate of one request. After a kill, no request arrives until the next command. */
    public enum Fate {
        SERVED,
        KILLED_BEFORE,
        KILLED_AFTER,
        /** Only this request is lost, as in an election. */
        REQUEST_LOST,
        RESPONSE_LOST
    }

    public final FakeCluster fake;
    public final AgentClient client;

    private final boolean ownsFake;
    private final HttpServer proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 50);
    private final Path home;
    private volatile Function<String, Fate> interceptor = request -> Fate.SERVED;
    private volatile boolean killed;

    public InterceptedCluster(Path home) throws IOException {
        this(home, FakeCluster.of(1), true);
    }

    private InterceptedCluster(Path home, FakeCluster fake, boolean ownsFake) throws IOException {
        this.home = home;
        this.fake = fake;
        this.ownsFake = ownsFake;
        client =
                AgentClient.of(Context.of("fake", List.of(fake.endpoints())), Optional.empty(), Duration.ofSeconds(10));
        proxy.createContext("/", this::forward);
        proxy.start();
    }

    /** Returns a proxy to the same cluster, for a concurrent command. */
    public InterceptedCluster anotherProxy(Path otherHome) throws IOException {
        return new InterceptedCluster(otherHome, fake, false);
    }

    /** @param next receives the method and path of each request for keys, before the request is served */
    public void intercept(Function<String, Fate> next) {
        interceptor = next;
    }

    /** Runs an action once, just before the next write. */
    public void beforeFirstWrite(Runnable action) {
        AtomicBoolean pending = new AtomicBoolean(true);
        intercept(request -> {
            if (!request.startsWith("GET") && pending.getAndSet(false)) {
                action.run();
            }
            return Fate.SERVED;
        });
    }

    public String url() {
        return "http://127.0.0.1:" + proxy.getAddress().getPort();
    }

    public CtlRun.Setup setup() {
        killed = false;
        return CtlRun.with(home).endpoints(url());
    }

    public CtlRun run(String arguments) {
        return setup().run(arguments.split(" "));
    }

    /** Makes this a protected cluster, whose name is {@code prod}. */
    public void protect() {
        assertThat(CtlRun.with(home)
                        .run("context", "add", "prod", "--endpoints", url(), "--protect")
                        .code())
                .isEqualTo(ExitCode.OK);
    }

    public long put(String key, String value) {
        return put(key, value, KeyTtl.PERMANENT);
    }

    public long put(String key, String value, KeyTtl ttl) {
        return fake.put(Bytes.utf8(key), value.getBytes(StandardCharsets.UTF_8), ttl);
    }

    public Map<String, String> values() {
        return read(key -> new String(key.value(), StandardCharsets.UTF_8));
    }

    public Map<String, Long> revisions() {
        return read(KeyRecord::revision);
    }

    private <T> Map<String, T> read(Function<KeyRecord, T> field) {
        Map<String, T> all = new TreeMap<>();
        KeyCursor keys = new AgentKeyState(client).list("");
        for (Optional<KeyRecord> next = keys.next(); next.isPresent(); next = keys.next()) {
            all.put(KeyRecord.text(next.get().key()), field.apply(next.get()));
        }
        return all;
    }

    public List<String> writes() {
        return fake.node(1).requests().stream()
                .filter(request -> !request.startsWith("GET") && !request.contains(BatchGetRequest.PATH))
                .toList();
    }

    private void forward(HttpExchange exchange) throws IOException {
        try (exchange) {
            byte[] body = exchange.getRequestBody().readAllBytes();
            String path = exchange.getRequestURI().getRawPath();
            String method = path.equals(BatchGetRequest.PATH) ? "GET" : exchange.getRequestMethod();
            Fate fate = killed
                    ? Fate.KILLED_BEFORE
                    : path.startsWith("/keys") || path.startsWith("/batch")
                            ? interceptor.apply(method + " " + path)
                            : Fate.SERVED;
            killed = fate == Fate.KILLED_BEFORE || fate == Fate.KILLED_AFTER;
            if (fate == Fate.KILLED_BEFORE || fate == Fate.REQUEST_LOST) {
                return;
            }
            HttpURLConnection agent = send(exchange, body);
            int status = agent.getResponseCode();
            try (InputStream in = status < 400 ? agent.getInputStream() : agent.getErrorStream()) {
                byte[] response = in.readAllBytes();
                if (fate == Fate.SERVED) {
                    agent.getHeaderFields().keySet().stream()
                            .filter(name -> name != null && name.matches("(?i)etag|x-.*"))
                            .forEach(name -> exchange.getResponseHeaders().set(name, agent.getHeaderField(name)));
                    exchange.sendResponseHeaders(status, response.length == 0 ? -1 : response.length);
                    exchange.getResponseBody().write(response);
                }
            }
        }
    }

    private HttpURLConnection send(HttpExchange exchange, byte[] body) throws IOException {
        HttpURLConnection agent = (HttpURLConnection)
                URI.create(fake.endpoints() + exchange.getRequestURI()).toURL().openConnection(Proxy.NO_PROXY);
        agent.setRequestMethod(exchange.getRequestMethod());
        exchange.getRequestHeaders().forEach((name, values) -> {
            if (name.startsWith("If-")) {
                agent.setRequestProperty(name, values.get(0));
            }
        });
        if (exchange.getRequestMethod().startsWith("P")) {
            agent.setDoOutput(true);
            agent.getOutputStream().write(body);
        }
        return agent;
    }

    @Override
    public void close() {
        proxy.stop(0);
        client.close();
        if (ownsFake) {
            fake.close();
        }
    }
}
