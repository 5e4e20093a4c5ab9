package io.raftkv.ctl.feature.lock;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.kv.SessionApi;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Two nodes with sessions and one key. Nothing expires, and a request that is to wait is refused as after its longest time. */
final class FakeLockAgents implements AutoCloseable {
    static final String OPEN = "POST /sessions";
    static final String RENEW = "PUT /sessions";
    static final String CLOSE = "DELETE /sessions";
    static final String TAKE = "PUT /keys/locks/job";

    private final List<HttpServer> nodes = new ArrayList<>();
    private final List<String> requests = new ArrayList<>();
    private final Set<String> sessions = new HashSet<>();
    private final Set<String> answersToLose = new HashSet<>();
    private final Map<String, ErrorCode> refusals = new HashMap<>();
    private boolean firstHangs;
    private long epoch = 1;
    private long revision = 10;
    private Key key;
    private String lastValue = "";

    private record Key(String value, String session, long revision) {}

    private record Answer(int status, String body) {
        static Answer of(ErrorCode code) {
            return new Answer(
                    code.httpStatus(), "{\"code\":\"%s\",\"error\":\"made to say %s\"}".formatted(code, code));
        }
    }

    FakeLockAgents() throws IOException {
        for (boolean first : new boolean[] {true, false}) {
            HttpServer node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
            node.createContext("/", exchange -> handle(exchange, first));
            node.start();
            nodes.add(node);
        }
    }

    String endpoints() {
        return nodes.stream()
                .map(node -> "http://127.0.0.1:" + node.getAddress().getPort())
                .collect(Collectors.joining(","));
    }

    /** The next request of each of these kinds takes effect, and its connection is closed. */
    synchronized void loseAnswers(String... kinds) {
        answersToLose.addAll(List.of(kinds));
    }

    synchronized void refuse(String kind, ErrorCode code) {
        refusals.put(kind, code);
    }

    synchronized void hangFirstNode() {
        firstHangs = true;
    }

    synchronized void holdByAnother(String value) {
        key = new Key(value, "7", ++revision);
    }

    /** As if a request of the newest session had waited in line, and its answer were lost. */
    synchronized void handOver(String value) {
        key = new Key(value, Collections.max(sessions), ++revision);
    }

    /** From a backup that has all there is. */
    synchronized void restore() {
        epoch++;
    }

    synchronized void deleteKey() {
        key = null;
    }

    synchronized void endSessions() {
        sessions.clear();
    }

    synchronized boolean isHeld() {
        return key != null;
    }

    /** That a request has written. */
    synchronized String lastValue() {
        return lastValue;
    }

    /** Of the last change. */
    synchronized long revision() {
        return revision;
    }

    /** Of the requests with this in their method and target. */
    synchronized long count(String part) {
        return requests.stream().filter(request -> request.contains(part)).count();
    }

    private synchronized void handle(HttpExchange exchange, boolean first) throws IOException {
        if (first && firstHangs) {
            return;
        }
        try (exchange) {
            String kind =
                    exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath();
            requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
            Answer answer = refusals.containsKey(kind) ? Answer.of(refusals.get(kind)) : answer(kind, exchange);
            if (!answersToLose.remove(kind)) {
                exchange.getResponseHeaders().set("X-Raftkv-Cluster", "c1/" + epoch);
                byte[] body = answer.body().getBytes(StandardCharsets.UTF_8);
                exchange.sendResponseHeaders(answer.status(), body.length == 0 ? -1 : body.length);
                exchange.getResponseBody().write(body);
            }
        }
    }

    private Answer answer(String kind, HttpExchange exchange) throws IOException {
        String session = String.valueOf(exchange.getRequestURI().getQuery()).replaceFirst("session=(\\d+).*", "$1");
        if (kind.equals(OPEN)) {
            sessions.add(Long.toString(++revision));
            return new Answer(201, "{\"session\":\"" + revision + "\"}");
        }
        if (kind.equals("GET /sessions")) {
            return new Answer(200, "{\"name\":\"ada@ops1 pid 4711\"}");
        }
        if (kind.startsWith("GET")) {
            return key == null ? Answer.of(ErrorCode.KEY_NOT_FOUND) : shown(exchange);
        }
        if (!sessions.contains(session)) {
            return Answer.of(ErrorCode.SESSION_LOST);
        }
        if (kind.equals(CLOSE)) {
            sessions.remove(session);
            key = key != null && key.session().equals(session) ? null : key;
        }
        return kind.equals(TAKE) ? put(exchange, session) : new Answer(200, "{}");
    }

    private Answer put(HttpExchange exchange, String session) throws IOException {
        String expected = exchange.getRequestHeaders().getFirst("If-Match");
        if (key == null ? expected != null : !etag().equals(expected)) {
            return Answer.of(ErrorCode.CONDITION_FAILED);
        }
        lastValue = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        key = new Key(lastValue, session, ++revision);
        return shown(exchange);
    }

    private Answer shown(HttpExchange exchange) {
        exchange.getResponseHeaders().set("ETag", etag());
        exchange.getResponseHeaders().set(SessionApi.SESSION, key.session());
        return new Answer(200, key.value());
    }

    private String etag() {
        return "\"" + key.revision() + "\"";
    }

    @Override
    public void close() {
        nodes.forEach(node -> node.stop(0));
    }
}
