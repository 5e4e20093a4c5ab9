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

/**
 * Two fake nodes that share sessions and a single lock key. Nothing expires. A waiting request for a held lock fails
 * immediately, as if its wait had timed out.
 */
final class FakeLockAgents implements AutoCloseable {
    static final String OPEN_SESSION = "POST /sessions";
    static final String RENEW = "PUT /sessions";
    static final String CLOSE_SESSION = "DELETE /sessions";
    static final String ACQUIRE = "PUT /keys/locks/job";

    private final List<HttpServer> nodes = new ArrayList<>();
    private final List<String> requests = new ArrayList<>();
    private final Set<String> sessions = new HashSet<>();
    private final Set<String> responsesToDrop = new HashSet<>();
    private final Map<String, ErrorCode> rejections = new HashMap<>();
    private boolean firstHangs;
    private long epoch = 1;
    private long revision = 10;
    private Key key;
    private String lastValue = "";

    private record Key(String value, String session, long revision) {}

    private record Response(int status, String body) {
        static Response of(ErrorCode code) {
            return new Response(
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

    /** Drops the response to the next request of each kind: the request takes effect, and the connection is closed. */
    synchronized void dropResponses(String... kinds) {
        responsesToDrop.addAll(List.of(kinds));
    }

    synchronized void refuse(String kind, ErrorCode code) {
        rejections.put(kind, code);
    }

    synchronized void hangFirstNode() {
        firstHangs = true;
    }

    synchronized void holdByAnother(String value) {
        key = new Key(value, "7", ++revision);
    }

    /** Simulates a lock handoff to a waiting request of the newest session, whose response was lost. */
    synchronized void handOff(String value) {
        key = new Key(value, Collections.max(sessions), ++revision);
    }

    /** Simulates a restore from an up-to-date backup, which changes only the epoch. */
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

    /** Returns the value that the last successful PUT request wrote. */
    synchronized String lastValue() {
        return lastValue;
    }

    /** Returns the revision of the last change. */
    synchronized long revision() {
        return revision;
    }

    /** Returns the number of requests whose method and target contain {@code part}. */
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
            Response response =
                    rejections.containsKey(kind) ? Response.of(rejections.get(kind)) : respond(kind, exchange);
            if (!responsesToDrop.remove(kind)) {
                exchange.getResponseHeaders().set("X-Raftkv-Cluster", "c1/" + epoch);
                byte[] body = response.body().getBytes(StandardCharsets.UTF_8);
                exchange.sendResponseHeaders(response.status(), body.length == 0 ? -1 : body.length);
                exchange.getResponseBody().write(body);
            }
        }
    }

    private Response respond(String kind, HttpExchange exchange) throws IOException {
        String session = String.valueOf(exchange.getRequestURI().getQuery()).replaceFirst("session=(\\d+).*", "$1");
        if (kind.equals(OPEN_SESSION)) {
            sessions.add(Long.toString(++revision));
            return new Response(201, "{\"session\":\"" + revision + "\"}");
        }
        if (kind.equals("GET /sessions")) {
            return new Response(200, "{\"name\":\"ada@ops1 pid 4711\"}");
        }
        if (kind.startsWith("GET")) {
            return key == null ? Response.of(ErrorCode.KEY_NOT_FOUND) : keyResponse(exchange);
        }
        if (!sessions.contains(session)) {
            return Response.of(ErrorCode.SESSION_LOST);
        }
        if (kind.equals(CLOSE_SESSION)) {
            sessions.remove(session);
            key = key != null && key.session().equals(session) ? null : key;
        }
        return kind.equals(ACQUIRE) ? put(exchange, session) : new Response(200, "{}");
    }

    private Response put(HttpExchange exchange, String session) throws IOException {
        String expected = exchange.getRequestHeaders().getFirst("If-Match");
        if (key == null ? expected != null : !etag().equals(expected)) {
            return Response.of(ErrorCode.CONDITION_FAILED);
        }
        lastValue = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        key = new Key(lastValue, session, ++revision);
        return keyResponse(exchange);
    }

    private Response keyResponse(HttpExchange exchange) {
        exchange.getResponseHeaders().set("ETag", etag());
        exchange.getResponseHeaders().set(SessionApi.SESSION, key.session());
        return new Response(200, key.value());
    }

    private String etag() {
        return "\"" + key.revision() + "\"";
    }

    @Override
    public void close() {
        nodes.forEach(node -> node.stop(0));
    }
}
