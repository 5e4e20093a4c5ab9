package io.raftkv.it;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.raftkv.api.Role;
import io.raftkv.api.access.Grant;
import io.raftkv.api.kv.SessionApi;
import io.raftkv.auth.Tokens;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.Http;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.TestResponse;
import io.raftkv.it.cluster.TokenAdministrator;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs all programs in {@code agent/docs/examples} concurrently against one cluster that requires tokens. The Go
 * example is included if the {@code raftkv.go} property is set to the {@code go} binary.
 */
@Tag("release-processes")
final class ExamplesIT {
    private static final Path EXAMPLES = Path.of("docs/examples").toAbsolutePath();
    private static final Duration SOON = Duration.ofSeconds(40);
    private static final Duration TTL = Duration.ofSeconds(6);
    private static final String ADMIN = Tokens.until("admin", Instant.now().getEpochSecond() + 7200);
    private static final ObjectMapper JSON = new ObjectMapper();
    // Both need escaping in a URL.
    private static final String PREFIX = "app/a +&b/";
    private static final String SHARED_LOCK = "app/a +?lock";

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    private final List<Process> processes = new ArrayList<>();
    private final List<HttpServer> servers = new ArrayList<>();
    private final ExecutorService serverExecutor = Executors.newCachedThreadPool();
    private final List<Language> languages = new ArrayList<>();
    /** The keys and values that the watching examples are expected to print. */
    private final Map<String, String> content = new HashMap<>();

    private TestNode leader;
    private TestNode victim;
    private String token;

    @AfterEach
    void stopProcesses() {
        processes.forEach(Process::destroyForcibly);
        servers.forEach(server -> server.stop(0));
        serverExecutor.shutdownNow();
    }

    @Test
    void shouldWatchAndLockInEveryLanguage() throws IOException {
        start();
        TestNode third = cluster.nodes().stream()
                .filter(node -> !List.of(leader, victim).contains(node))
                .findFirst()
                .orElseThrow();
        String nodes = String.join(",", victim.url(""), third.url(""), leader.url(""));
        List<Run> watchers = new ArrayList<>();
        List<Run> contenders = new ArrayList<>();
        write(Map.of("first", "1"));
        for (Language language : languages) {
            String scripted = serve(scriptedStreams());
            watchers.add(run(language, String.join(",", scripted, scripted, nodes), "follow", PREFIX));
            contenders.add(lock(language, nodes, SHARED_LOCK));
        }
        shouldPublishOnlyAtBookmarksAndClearOnReset(watchers);
        Run first = awaitHolder(contenders);
        // The requests wait on the victim, unless the machine was so slow that a client has already failed over.
        Await.that("the other contenders are waiting", SOON, () -> waitingRequests() >= languages.size() - 1);

        victim.kill9();

        Map<Run, FailingNode> partitioned = lockThroughFailingNodes();
        shouldMissNoChange(watchers);
        shouldNotWriteWithStaleFencingToken();
        List<Run> withoutKeys = holdLocksThatVanish();
        // This step takes one TTL, so the contenders keep their sessions only if they renew them on another node.
        shouldRecoverLockAfterLostResponseAndStopWithinTtlWhenPartitioned(partitioned);
        withoutKeys.forEach(
                holder -> assertThat(holder.line(1)).as("%s", holder).startsWith("lost "));
        shouldHoldLockOneAtATime(first, contenders);
        shouldExitWhenTokenIsRejected(watchers);
    }

    private void start() throws IOException {
        Path home = cluster.home().toAbsolutePath();
        Path jdk = Path.of(System.getProperty("java.home"), "bin");
        String fastStartOption = "-XX:TieredStopAtLevel=1";
        List<Run> builds = new ArrayList<>();
        builds.add(launch(
                "javac",
                Map.of(),
                List.of(jdk + "/javac", "-J" + fastStartOption, "-d", home.toString(), example("RaftKv.java"))));
        languages.add(new Language("python", List.of("python3", example("raftkv.py"))));
        languages.add(new Language("javascript", List.of("node", example("raftkv.mjs"))));
        languages.add(new Language(
                "java", List.of(jdk + "/java", fastStartOption, "-XX:+UseSerialGC", "-cp", home.toString(), "RaftKv")));
        String go = System.getProperty("raftkv.go");
        if (go != null) {
            // Build outside the cluster's directory, which may be mounted with noexec.
            String program = Path.of("target/raftkv-go").toAbsolutePath().toString();
            builds.add(launch("go", Map.of(), List.of(go, "build", "-o", program, example("raftkv.go"))));
            languages.add(new Language("go", List.of(program)));
        }
        cluster.configureNewNodes(
                node -> node.set("auth.enabled", "true").setEnvironment("RAFTKV_JWT_SECRET", Tokens.SECRET));
        cluster.voters(3);
        token = new TokenAdministrator(cluster, ADMIN).create("app", new Grant(Role.WRITE, "app/"));
        leader = cluster.awaitLeader();
        victim = cluster.awaitFollower();
        // The first session upgrades the cluster's formats, which takes a moment.
        Await.that(
                "sessions work", SOON, () -> send("POST /sessions?ttl=1s", null).status() == 201);
        builds.forEach(build -> assertThat(build.exitCode()).as("%s", build).isZero());
    }

    /**
     * Serves two watch streams that are interrupted. Their bookmarks are ahead of the cluster's revision, so the next
     * node starts with a reset.
     */
    private static HttpHandler scriptedStreams() {
        String first = """
                {"reset":true}
                {"changes":[{"op":"put","key":"dropped","value":"x","revision":1}]}
                {"reset":true}
                {"changes":[{"op":"put","key":"a","value":"1","revision":2}]}
                {"revision":900000000000000}
                {"revision":900000000000001}
                {"changes":[{"op":"put","key":"torn","value":"x","revision":900000000000002}]}
                {"end":"DRAINING","error":"this node is stopping"}
                """;
        String second = """
                {"changes":[{"op":"delete","key":"a","revision":900000000000002}]}
                {"revision":900000000000003,"changes":[{"op":"put","key":"b","value":"2","revision":900000000000003}]}
                {"revision":900000000000004,"changes":[{"op":"put","key":"cut","value":"}]}""";
        return exchange -> {
            boolean resumed = exchange.getRequestURI().getQuery().contains("after=900000000000001");
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write((resumed ? second : first).getBytes(UTF_8));
            exchange.close();
        };
    }

    private void shouldPublishOnlyAtBookmarksAndClearOnReset(List<Run> watchers) throws IOException {
        for (Run watcher : watchers) {
            assertThat(watcher.copy(0)).as("%s", watcher).isEqualTo(Map.of("a", "1"));
            assertThat(watcher.copy(1)).as("%s", watcher).isEqualTo(Map.of("b", "2"));
            assertThat(watcher.copy(2)).as("%s", watcher).isEqualTo(content);
        }
    }

    /** The first batch is written after the watchers have lost their node, and is too large for one line. */
    private void shouldMissNoChange(List<Run> watchers) throws IOException {
        write(Map.of("escapes", "\"\\\n$1".repeat(10_000), "wide", "é😀\u0001".repeat(8000), "empty", ""));
        expectCopy(watchers, 3);
        batch(List.of(
                Map.of("op", "delete", "key", PREFIX + "first"),
                Map.of("op", "put", "key", "app/elsewhere", "value", "x"),
                Map.of("op", "put", "key", PREFIX + "large", "value", "x".repeat(70_000)),
                Map.of("op", "put", "key", "YXBwL2EgKyZiL/8=", "key_encoding", "base64", "value", "odd")));
        content.remove(PREFIX + "first");
        content.put(PREFIX + "large", null);
        content.put("base64:YXBwL2EgKyZiL/8=", "odd");
        expectCopy(watchers, 4);
    }

    private void expectCopy(List<Run> watchers, int line) throws IOException {
        for (Run watcher : watchers) {
            Map<String, String> copy = watcher.copy(line);
            assertThat(copy.keySet()).as("%s", watcher).isEqualTo(content.keySet());
            // The values are too long for a failure message, so only the result of the comparison is asserted.
            assertThat(copy.equals(content)).as("the values of %s", watcher).isTrue();
        }
    }

    private Map<Run, FailingNode> lockThroughFailingNodes() throws IOException {
        Map<Run, FailingNode> holders = new HashMap<>();
        for (Language language : languages) {
            FailingNode node = new FailingNode();
            holders.put(lock(language, serve(node), "app/cut-off/" + language.name()), node);
        }
        return holders;
    }

    private static void shouldRecoverLockAfterLostResponseAndStopWithinTtlWhenPartitioned(
            Map<Run, FailingNode> holders) {
        holders.forEach((holder, node) -> {
            assertThat(holder.line(0)).as("%s", holder).isEqualTo("holding " + node.granted);
            assertThat(holder.line(1)).as("%s", holder).startsWith("lost ");
            assertThat(holder.lastStepMillis() - node.renewalMillis)
                    .as("the last step of %s after its last confirmed renewal", holder)
                    .isLessThan(TTL.toMillis());
        });
    }

    private void shouldHoldLockOneAtATime(Run first, List<Run> contenders) throws IOException {
        List<Run> waiting = new ArrayList<>(contenders);
        Run previous = null;
        for (Run holder = first; holder != null; holder = waiting.isEmpty() ? null : awaitHolder(waiting)) {
            waiting.remove(holder);
            assertThat(waiting).allMatch(run -> run.lines().isEmpty());
            String session = send("GET /keys/app/a%20+%3Flock", null).headers().get("x-raftkv-session");
            holder.pressEnter();
            assertThat(holder.line(1)).as("%s", holder).startsWith("done ");
            assertThat(holder.exitCode()).as("%s", holder).isZero();
            assertThat(send("GET /sessions?session=" + session, null).code()).isEqualTo("SESSION_LOST");
            if (previous != null) {
                assertThat(holder.fencingToken()).isGreaterThan(previous.fencingToken());
                assertThat(holder.firstStepMillis()).isGreaterThan(previous.lastStepMillis());
            }
            previous = holder;
        }
        assertThat(send("GET /keys/app/a%20+%3Flock/state", null).text())
                .isEqualTo("finished by " + previous.fencingToken());
    }

    /** Overwrites the lock keys. The holders' sessions stay valid, so only the fencing token can stop their writes. */
    private void shouldNotWriteWithStaleFencingToken() throws IOException {
        Map<String, Run> holders = new HashMap<>();
        for (Language language : languages) {
            String key = "app/robbed/" + language.name();
            holders.put(key, lock(language, leader.url(""), key));
        }
        for (Map.Entry<String, Run> held : holders.entrySet()) {
            Run holder = held.getValue();
            long fencingToken = holder.fencingToken();
            assertThat(send("PUT /keys/" + held.getKey(), "another").status()).isEqualTo(201);
            try {
                holder.pressEnter();
            } catch (IOException exited) {
                // A renewal has already detected the loss.
            }
            assertThat(holder.line(1)).as("%s", holder).startsWith("lost ");
            assertThat(send("GET /keys/" + held.getKey() + "/state", null).text())
                    .isEqualTo("begun by " + fencingToken);
        }
    }

    /** Simulates a restore, after which the sessions can still be renewed but the keys are gone. */
    private List<Run> holdLocksThatVanish() throws IOException {
        Map<String, Run> holders = new HashMap<>();
        for (Language language : languages) {
            String key = "app/vanished/" + language.name();
            holders.put(key, lock(language, leader.url(""), key));
        }
        holders.forEach((key, holder) -> {
            assertThat(holder.fencingToken()).isPositive();
            send("DELETE /keys/" + key, null);
        });
        return List.copyOf(holders.values());
    }

    private void shouldExitWhenTokenIsRejected(List<Run> watchers) {
        new TokenAdministrator(cluster, ADMIN).change("DELETE /admin/tokens?name=app", null);
        for (Run watcher : watchers) {
            assertThat(watcher.exitCode()).as("%s", watcher).isEqualTo(1);
            assertThat(watcher.toString()).contains("UNAUTHENTICATED");
        }
    }

    private double waitingRequests() {
        String name = "raftkv_waiting_requests ";
        return cluster.nodes().stream()
                .flatMap(node -> node.getServed("/metrics").text().lines())
                .filter(line -> line.startsWith(name))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                .sum();
    }

    private static Run awaitHolder(List<Run> contenders) {
        return Await.until(
                "a holder among " + contenders,
                SOON,
                () -> contenders.stream()
                        .filter(run -> !run.lines().isEmpty())
                        .findFirst()
                        .orElse(null));
    }

    private void write(Map<String, String> values) throws IOException {
        List<Map<String, String>> puts = new ArrayList<>();
        values.forEach((key, value) -> {
            puts.add(Map.of("op", "put", "key", PREFIX + key, "value", value));
            content.put(PREFIX + key, value);
        });
        batch(puts);
    }

    private void batch(List<Map<String, String>> operations) throws IOException {
        TestResponse response = send("POST /batch", JSON.writeValueAsString(Map.of("operations", operations)));
        assertThat(response.status()).as("%s", response).isEqualTo(200);
    }

    private TestResponse send(String request, String body) {
        return Await.until(request, SOON, () -> {
            TestResponse response = TokenAdministrator.send(leader, ADMIN, request, body);
            return response.status() == 503 ? null : response;
        });
    }

    private String serve(HttpHandler handler) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        servers.add(server);
        server.createContext("/", handler);
        server.setExecutor(serverExecutor);
        server.start();
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private static String example(String file) {
        return EXAMPLES.resolve(file).toString();
    }

    private Run lock(Language language, String nodes, String key) throws IOException {
        return run(language, nodes, "lock", key, Long.toString(TTL.toSeconds()));
    }

    private Run run(Language language, String nodes, String... arguments) throws IOException {
        return launch(
                language.name(),
                Map.of("KV_NODES", nodes, "KV_TOKEN", token, "no_proxy", "127.0.0.1"),
                Stream.concat(language.command().stream(), Stream.of(arguments)).toList());
    }

    private Run launch(String name, Map<String, String> environment, List<String> command) throws IOException {
        Path out = cluster.home().resolve(name + "-" + processes.size() + ".out");
        Path err = cluster.home().resolve(name + "-" + processes.size() + ".err");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectOutput(out.toFile()).redirectError(err.toFile());
        builder.environment().putAll(environment);
        try {
            Process process = builder.start();
            processes.add(process);
            return new Run(process, out, err);
        } catch (IOException e) {
            throw new IOException("this test needs " + command.get(0) + ": run packaging/prerequisites release", e);
        }
    }

    private record Language(String name, List<String> command) {}

    /** A running example process and its output files. */
    private record Run(Process process, Path out, Path err) {
        /** Returns the complete lines of standard output. */
        List<String> lines() {
            String text = read(out);
            return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
        }

        String line(int index) {
            Await.that("line " + index + " of " + out, SOON, () -> !process.isAlive() || lines().size() > index);
            assertThat(lines().size()).as("lines of %s", this).isGreaterThan(index);
            return lines().get(index);
        }

        /** Returns the local copy of the watched keys that the example printed on this line. */
        Map<String, String> copy(int index) throws IOException {
            return JSON.readValue(line(index), new TypeReference<Map<String, String>>() {});
        }

        long fencingToken() {
            assertThat(line(0)).as("%s", this).startsWith("holding ");
            return number(0, 1);
        }

        long firstStepMillis() {
            return number(1, 4);
        }

        long lastStepMillis() {
            return number(1, 6);
        }

        /**
         * Parses one word of an output line. A lock holder prints the times of its first and last work steps on line 1.
         */
        private long number(int line, int word) {
            return Long.parseLong(line(line).split(" ", -1)[word]);
        }

        void pressEnter() throws IOException {
            process.getOutputStream().write('\n');
            process.getOutputStream().flush();
        }

        int exitCode() {
            Await.that("the exit of the process that writes " + out, SOON, () -> !process.isAlive());
            return process.exitValue();
        }

        private static String read(Path file) {
            try {
                return new String(Files.readAllBytes(file), UTF_8);
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        }

        @Override
        public String toString() {
            return (out.getFileName() + " " + read(err)).strip();
        }
    }

    /**
     * Proxies requests to the leader, but drops the response that grants the lock. After the holder's first write the
     * proxy stops responding, so the last confirmed renewal is the session's creation or an early renewal.
     */
    private final class FailingNode implements HttpHandler {
        private final AtomicBoolean unresponsive = new AtomicBoolean();
        volatile long granted;
        /** The arrival time of the last confirmed renewal, which is later than the time at which it was sent. */
        volatile long renewalMillis;

        @Override
        public void handle(HttpExchange exchange) throws IOException {
            long arrivalMillis = System.currentTimeMillis();
            String target = exchange.getRequestURI().toString();
            if (unresponsive.get()) {
                return;
            }
            String[] headers = Stream.of("Authorization", "If-None-Match")
                    .filter(exchange.getRequestHeaders()::containsKey)
                    .flatMap(
                            name -> Stream.of(name, exchange.getRequestHeaders().getFirst(name)))
                    .toArray(String[]::new);
            byte[] body = exchange.getRequestBody().readAllBytes();
            TestResponse response = Http.send(exchange.getRequestMethod(), leader.url(target), body, headers);
            if (target.contains("wait=") && response.status() == 201) {
                granted = response.revision();
                exchange.close();
                return;
            }
            if (target.startsWith("/sessions")) {
                renewalMillis = arrivalMillis;
            } else if (target.equals("/batch")) {
                unresponsive.set(true);
            }
            response.headers().forEach((name, value) -> {
                if (name.equalsIgnoreCase("ETag") || name.equalsIgnoreCase(SessionApi.SESSION)) {
                    exchange.getResponseHeaders().add(name, value);
                }
            });
            exchange.sendResponseHeaders(response.status(), response.body().length == 0 ? -1 : response.body().length);
            exchange.getResponseBody().write(response.body());
            exchange.close();
        }
    }
}
