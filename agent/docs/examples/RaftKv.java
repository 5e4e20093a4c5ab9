import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.StringJoiner;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Follows a RaftKV prefix or holds a lock. Java 17 or later; see README.md. */
public class RaftKv {
    /** An error that retrying on another node cannot fix. */
    static class Refused extends RuntimeException {
        Refused(String reason) {
            super(reason);
        }
    }

    static String encode(String text) {
        return URLEncoder.encode(text, UTF_8).replace("+", "%20");
    }

    // ---- Follow a prefix

    /** Reports each key's latest put event, at the start and after each change. */
    static void follow(List<String> nodes, String token, String prefix, Consumer<Map<String, Map<?, ?>>> show)
            throws InterruptedException {
        Map<String, Map<?, ?>> copy = new HashMap<>();
        String after = "";
        for (int turn = 0; ; turn = (turn + 1) % nodes.size()) {
            HttpURLConnection watch = null; // HttpClient has no read timeout for a response body
            try {
                URI uri = URI.create(nodes.get(turn) + "/watch?initial=true&prefix=" + encode(prefix) + after);
                watch = (HttpURLConnection) uri.toURL().openConnection();
                watch.setConnectTimeout(30_000);
                watch.setReadTimeout(30_000);
                if (token != null) watch.setRequestProperty("Authorization", "Bearer " + token);
                if (List.of(400, 401, 403, 413).contains(watch.getResponseCode())) {
                    var reason = watch.getErrorStream();
                    throw new Refused(reason == null ? watch.getResponseMessage() : new String(reason.readAllBytes(), UTF_8));
                }
                var lines = new BufferedReader(new InputStreamReader(watch.getInputStream(), UTF_8));
                List<Map<?, ?>> changes = new ArrayList<>(); // buffered since the last bookmark
                boolean reset = false;
                for (String text; (text = lines.readLine()) != null; ) {
                    Map<?, ?> line = Json.parse(text);
                    if (line.containsKey("end")) break;
                    if ("true".equals(line.get("reset"))) {
                        changes.clear();
                        reset = true;
                    }
                    if (line.get("changes") instanceof List<?> more) more.forEach(change -> changes.add((Map<?, ?>) change));
                    if (!line.containsKey("revision")) continue;
                    if (reset) copy.clear();
                    for (Map<?, ?> change : changes) {
                        String key = (change.containsKey("key_encoding") ? "base64:" : "") + change.get("key");
                        if (change.get("op").equals("put")) copy.put(key, change);
                        else copy.remove(key);
                    }
                    if (reset || !changes.isEmpty()) show.accept(copy);
                    after = "&after=" + line.get("revision");
                    changes.clear();
                    reset = false;
                }
            } catch (IOException e) {
                // The watch failed, was idle for 30 s, or ended in the middle of a line. Try the next node.
            } finally {
                if (watch != null) watch.disconnect();
            }
            Thread.sleep(250);
        }
    }

    // ---- Hold a lock

    static class Lock {
        interface Work<T> {
            T run(Lock lock) throws InterruptedException;
        }

        /** Status 0 means no response. */
        private record Answer(int status, HttpHeaders headers, String body, long sentNanos) {}

        private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

        final String key;
        volatile long fence;
        private final List<String> nodes;
        private final String token;
        private final Duration ttl;
        private String session;
        private volatile long renewedNanos;
        private volatile int turn;
        private volatile boolean over;

        Lock(List<String> nodes, String token, String key, Duration ttl) {
            this.nodes = nodes;
            this.token = token;
            this.key = key;
            this.ttl = ttl;
        }

        /** Runs the work while holding the lock, and returns its result. Call only once per Lock. */
        <T> T hold(String value, Work<T> work) throws IOException, InterruptedException {
            Answer opened = insist("POST", "/sessions?ttl=" + ttl.toMillis() + "ms");
            session = (String) Json.parse(opened.body()).get("session");
            renewedNanos = opened.sentNanos();
            Thread renewer = new Thread(this::renew);
            renewer.start();
            try {
                fence = take(value);
                return work.run(this);
            } finally {
                over = true;
                renewer.interrupt();
                try { // if no node is reachable, the session expires
                    for (int i = 0; i < nodes.size(); i++) {
                        if (call(0, "DELETE", "/sessions?session=" + session, "").status() == 204) break;
                    }
                } catch (Refused e) {
                    // The session has already expired or been closed.
                }
            }
        }

        /** Returns how much longer the lock is guaranteed to be held, with a margin of 10% of the TTL. */
        long leftMillis() {
            return over ? 0 : (renewedNanos + ttl.toNanos() * 9 / 10 - System.nanoTime()) / 1_000_000;
        }

        /** Writes only if the lock is still held. Stop on false: the lock is lost or the outcome is unknown. */
        boolean put(String target, String value) throws InterruptedException {
            String batch = """
                    {"conditions":[{"key":%s,"revision":%s}],"operations":[{"op":"put","key":%s,"value":%s}]}"""
                    .formatted(Json.quote(key), fence, Json.quote(target), Json.quote(value));
            for (long left; (left = leftMillis()) > 0; ) {
                int status = call(left, "POST", "/batch", batch, "Content-Type", "application/json").status();
                if (status == 200) return true;
                // Only 429 and 503 are safe to retry. Otherwise, this write could be applied after later writes.
                if (status != 429 && status != 503) over = true;
            }
            return false;
        }

        private long take(String value) throws InterruptedException {
            String path = "/keys/" + encode(key);
            long waitMillis = Math.min(ttl.toMillis(), 25_000); // proxies time out longer requests
            String waiting = path + "?session=" + session + "&wait=" + waitMillis + "ms";
            while (true) {
                Answer answer = call(waitMillis, "PUT", waiting, value, "If-None-Match", "*");
                // An attempt whose response was lost may have acquired the lock.
                if (answer.status() != 201) answer = insist("GET", path);
                if (answer.status() == 201 || answer.headers().allValues("X-Raftkv-Session").contains(session)) {
                    return Long.parseLong(answer.headers().firstValue("ETag").orElseThrow().replace("\"", ""));
                }
            }
        }

        private void renew() {
            try {
                while (!over) {
                    TimeUnit.NANOSECONDS.sleep(renewedNanos + ttl.toNanos() / 3 - System.nanoTime());
                    Answer answer = call(0, "PUT", "/sessions?session=" + session, "");
                    if (answer.status() == 200 && (fence == 0 || stillHeld())) renewedNanos = answer.sentNanos();
                }
            } catch (Refused | InterruptedException e) { // the lock was lost or released
                over = true;
            }
        }

        /** Checks the lock's key, which can be deleted, overwritten or lost in a restore while the session is valid. */
        private boolean stillHeld() throws InterruptedException {
            Answer answer = call(0, "GET", "/keys/" + encode(key), "");
            boolean found = answer.status() == 200;
            if (answer.status() == 404 || found && !answer.headers().allValues("ETag").contains("\"" + fence + "\"")) {
                throw new Refused("the lock was lost");
            }
            return found;
        }

        private Answer insist(String method, String path) throws InterruptedException {
            while (true) {
                Answer answer = call(0, method, path, "");
                if (answer.status() / 100 == 2 || answer.status() == 404) return answer;
            }
        }

        /** Sends one request, and switches nodes if this node is unavailable. */
        private Answer call(long waitMillis, String method, String path, String body, String... header)
                throws InterruptedException {
            int used = turn;
            var request = HttpRequest.newBuilder(URI.create(nodes.get(used) + path))
                    .method(method, HttpRequest.BodyPublishers.ofString(body));
            if (header.length > 0) request.headers(header);
            if (token != null) request.header("Authorization", "Bearer " + token);
            Answer answer = new Answer(0, null, "", System.nanoTime());
            var coming = HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString());
            try {
                var got = coming.get(waitMillis + ttl.toMillis() / 5, TimeUnit.MILLISECONDS);
                answer = new Answer(got.statusCode(), got.headers(), got.body(), answer.sentNanos());
            } catch (ExecutionException | TimeoutException e) {
                // The node did not respond.
            } finally {
                coming.cancel(true);
            }
            int status = answer.status();
            if (status == 0 || status == 429 || status >= 500 && status != 501) {
                turn = (used + 1) % nodes.size();
                Thread.sleep(100);
            } else if (status >= 300 && status != 412 && !(method.equals("GET") && status == 404)) {
                throw new Refused(answer.body());
            }
            return answer;
        }
    }

    // ---- Minimal JSON support, to be replaced by your JSON library. Numbers and booleans are parsed as strings.

    static class Json {
        private static final Pattern TOKEN =
                Pattern.compile("\\G[\\s,:]*+(\"[^\"\\\\]*+(?:\\\\.[^\"\\\\]*+)*+\"|[\\w.+-]++|[\\[\\]{}])");
        private static final Pattern ESCAPE = Pattern.compile("\\\\(?:u(....)|(.))");

        static Map<?, ?> parse(String text) throws IOException {
            if (next(TOKEN.matcher(text)) instanceof Map<?, ?> object) return object;
            throw new IOException("not a JSON object");
        }

        /** Returns null at the end of an object or array. */
        private static Object next(Matcher tokens) throws IOException {
            if (!tokens.find()) throw new IOException("not whole JSON");
            String token = tokens.group(1);
            if (token.equals("}") || token.equals("]")) return null;
            if (token.equals("{")) {
                Map<Object, Object> object = new HashMap<>();
                for (Object name; (name = next(tokens)) != null; ) object.put(name, next(tokens));
                return object;
            }
            if (token.equals("[")) {
                List<Object> array = new ArrayList<>();
                for (Object item; (item = next(tokens)) != null; ) array.add(item);
                return array;
            }
            if (!token.startsWith("\"")) return token;
            return ESCAPE.matcher(token.substring(1, token.length() - 1)).replaceAll(escape -> {
                char meant = escape.group(1) != null
                        ? (char) Integer.parseInt(escape.group(1), 16)
                        : "\"\\/\b\f\n\r\t".charAt("\"\\/bfnrt".indexOf(escape.group(2)));
                return Matcher.quoteReplacement(String.valueOf(meant));
            });
        }

        static String quote(String text) {
            StringBuilder quoted = new StringBuilder("\"");
            for (char c : text.toCharArray()) {
                if (c == '"' || c == '\\') quoted.append('\\');
                quoted.append(c < ' ' || c > '~' ? "\\u%04x".formatted((int) c) : c);
            }
            return quoted + "\"";
        }
    }

    // ---- Command-line demo

    /** Simulates work until Enter is pressed. */
    static boolean work(Lock lock) throws InterruptedException {
        Thread enter = new Thread(() -> new Scanner(System.in).hasNextLine());
        enter.start();
        long first = System.currentTimeMillis(), last = first;
        if (lock.put(lock.key + "/state", "begun by " + lock.fence)) System.out.println("holding " + lock.fence);
        while (enter.isAlive() && lock.leftMillis() > 100) { // do not start a step that might outlast the lock
            last = System.currentTimeMillis();
            Thread.sleep(100);
        }
        boolean done = !enter.isAlive() && lock.put(lock.key + "/state", "finished by " + lock.fence);
        System.out.println((done ? "done" : "lost") + " after steps from " + first + " to " + last);
        return done;
    }

    static void show(Map<String, Map<?, ?>> copy) {
        StringJoiner values = new StringJoiner(",", "{", "}");
        copy.forEach((key, put) ->
                values.add(Json.quote(key) + ":" + (put.get("value") instanceof String value ? Json.quote(value) : "null")));
        System.out.println(values);
    }

    public static void main(String[] arguments) throws Exception {
        List<String> nodes = List.of(System.getenv().getOrDefault("KV_NODES", "http://127.0.0.1:8080").split(","));
        String token = System.getenv("KV_TOKEN");
        if (arguments.length == 2 && arguments[0].equals("follow")) {
            follow(nodes, token, arguments[1], RaftKv::show);
        } else if (arguments.length == 3 && arguments[0].equals("lock")) {
            Lock lock = new Lock(nodes, token, arguments[1], Duration.ofSeconds(Long.parseLong(arguments[2])));
            System.exit(lock.hold("java", RaftKv::work) ? 0 : 1);
        }
        System.err.println("usage: RaftKv.java follow PREFIX | lock KEY TTL_SECONDS");
        System.exit(1);
    }
}
