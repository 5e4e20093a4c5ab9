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
 * The files of {@code agent/docs/examples}, all at once on one cluster that asks for tokens. Go is among them if the property
 * {@code raftkv.go} names its program.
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
    private final ExecutorService serving = Executors.newCachedThreadPool();
    private final List<Language> languages = new ArrayList<>();
    /** What the followers should show. */
    private final Map<String, String> content = new HashMap<>();

    private TestNode leader;
    private TestNode victim;
    private String token;

    @AfterEach
    void endPrograms() {
        processes.forEach(Process::destroyForcibly);
        servers.forEach(server -> server.stop(0));
        serving.shutdownNow();
    }

    @Test
    void shouldWatchAndLockInEveryLanguage() throws IOException {
        start();
        TestNode third = cluster.nodes().stream()
                .filter(node -> !List.of(leader, victim).contains(node))
                .findFirst()
                .orElseThrow();
        String nodes = String.join(",", victim.url(""), third.url(""), leader.url(""));
        List<Run> followers = new ArrayList<>();
        List<Run> contenders = new ArrayList<>();
        write(Map.of("first", "1"));
        for (Language language : languages) {
            String scripted = serve(scriptedStreams());
            followers.add(run(language, String.join(",", scripted, scripted, nodes), "follow", PREFIX));
            contenders.add(lock(language, nodes, SHARED_LOCK));
        }
        shouldPublishOnlyAtBookmarksAndClearOnReset(followers);
        Run first = awaitHolder(contenders);
        // On the victim, unless the machine was so slow that one has gone on to the next node already.
        Await.that("the others wait", SOON, () -> waitingRequests() >= languages.size() - 1);

        victim.kill9();

        Map<Run, FailingNode> cutOff = lockThroughFailingNodes();
        shouldMissNoChange(followers);
        shouldNotWriteWithStaleFencingToken();
        List<Run> withoutKeys = holdLocksThatVanish();
        // This takes a ttl, which the contenders survive only by renewing elsewhere.
        shouldRecoverLockAfterLostResponseAndStopWithinTtlWhenPartitioned(cutOff);
        withoutKeys.forEach(
                holder -> assertThat(holder.line(1)).as("%s", holder).startsWith("lost "));
        shouldHoldLockOneAtATime(first, contenders);
        shouldExitWhenTokenIsRejected(followers);
    }

    private void start() throws IOException {
        Path home = cluster.home().toAbsolutePath();
        Path jdk = Path.of(System.getProperty("java.home"), "bin");
        String quick = "-XX:TieredStopAtLevel=1";
        List<Run> builds = new ArrayList<>();
        builds.add(launch(
                "javac",
                Map.of(),
                List.of(jdk + "/javac", "-J" + quick, "-d", home.toString(), example("RaftKv.java"))));
        languages.add(new Language("python", List.of("python3", example("raftkv.py"))));
        languages.add(new Language("javascript", List.of("node", example("raftkv.mjs"))));
        languages.add(new Language(
                "java", List.of(jdk + "/java", quick, "-XX:+UseSerialGC", "-cp", home.toString(), "RaftKv")));
        String go = System.getProperty("raftkv.go");
        if (go != null) {
            // Outside the home, which may be mounted without the right to execute.
            String program = Path.of("target/raftkv-go").toAbsolutePath().toString();
            builds.add(launch("go", Map.of(), List.of(go, "build", "-o", program, example("raftkv.go"))));
            languages.add(new Language("go", List.of(program)));
        }
        cluster.equip(node -> node.set("auth.enabled", "true").setEnvironment("RAFTKV_JWT_SECRET", Tokens.SECRET));
        cluster.voters(3);
        token = new TokenAdministrator(cluster, ADMIN).create("app", new Grant(Role.WRITE, "app/"));
        leader = cluster.awaitLeader();
        victim = cluster.awaitFollower();
        // The first use raises the cluster's formats, which takes a moment.
        Await.that(
                "sessions work", SOON, () -> send("POST /sessions?ttl=1s", null).status() == 201);
        builds.forEach(build -> assertThat(build.exitCode()).as("%s", build).isZero());
    }

    /** Two streams that end badly. Their bookmarks are ahead of the cluster, so the next node begins with a reset. */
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

    private void shouldPublishOnlyAtBookmarksAndClearOnReset(List<Run> followers) throws IOException {
        for (Run follower : followers) {
            assertThat(follower.copy(0)).as("%s", follower).isEqualTo(Map.of("a", "1"));
            assertThat(follower.copy(1)).as("%s", follower).isEqualTo(Map.of("b", "2"));
            assertThat(follower.copy(2)).as("%s", follower).isEqualTo(content);
        }
    }

    /** The first batch is written after the followers have lost their node, and is too large for one line. */
    private void shouldMissNoChange(List<Run> followers) throws IOException {
        write(Map.of("escapes", "\"\\\n$1".repeat(10_000), "wide", "é😀\u0001".repeat(8000), "empty", ""));
        expectCopy(followers, 3);
        batch(List.of(
                Map.of("op", "delete", "key", PREFIX + "first"),
                Map.of("op", "put", "key", "app/elsewhere", "value", "x"),
                Map.of("op", "put", "key", PREFIX + "large", "value", "x".repeat(70_000)),
                Map.of("op", "put", "key", "YXBwL2EgKyZiL/8=", "key_encoding", "base64", "value", "odd")));
        content.remove(PREFIX + "first");
        content.put(PREFIX + "large", null);
        content.put("base64:YXBwL2EgKyZiL/8=", "odd");
        expectCopy(followers, 4);
    }

    private void expectCopy(List<Run> followers, int line) throws IOException {
        for (Run follower : followers) {
            Map<String, String> copy = follower.copy(line);
            assertThat(copy.keySet()).as("%s", follower).isEqualTo(content.keySet());
            // Too long to be printed.
            assertThat(copy.equals(content)).as("the values of %s", follower).isTrue();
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
                assertThat(holder.fence()).isGreaterThan(previous.fence());
                assertThat(holder.firstStepMillis()).isGreaterThan(previous.lastStepMillis());
            }
            previous = holder;
        }
        assertThat(send("GET /keys/app/a%20+%3Flock/state", null).text()).isEqualTo("finished by " + previous.fence());
    }

    /** Their sessions live on, so only the number tells them. */
    private void shouldNotWriteWithStaleFencingToken() throws IOException {
        Map<String, Run> holders = new HashMap<>();
        for (Language language : languages) {
            String key = "app/robbed/" + language.name();
            holders.put(key, lock(language, leader.url(""), key));
        }
        for (Map.Entry<String, Run> held : holders.entrySet()) {
            Run holder = held.getValue();
            long fence = holder.fence();
            assertThat(send("PUT /keys/" + held.getKey(), "another").status()).isEqualTo(201);
            try {
                holder.pressEnter();
            } catch (IOException exited) {
                // A renewal has already detected the loss.
            }
            assertThat(holder.line(1)).as("%s", holder).startsWith("lost ");
            assertThat(send("GET /keys/" + held.getKey() + "/state", null).text())
                    .isEqualTo("begun by " + fence);
        }
    }

    /** As after a restore, the sessions can still be renewed but the keys are gone. */
    private List<Run> holdLocksThatVanish() throws IOException {
        Map<String, Run> holders = new HashMap<>();
        for (Language language : languages) {
            String key = "app/vanished/" + language.name();
            holders.put(key, lock(language, leader.url(""), key));
        }
        holders.forEach((key, holder) -> {
            assertThat(holder.fence()).isPositive();
            send("DELETE /keys/" + key, null);
        });
        return List.copyOf(holders.values());
    }

    private void shouldExitWhenTokenIsRejected(List<Run> followers) {
        new TokenAdministrator(cluster, ADMIN).change("DELETE /admin/tokens?name=app", null);
        for (Run follower : followers) {
            assertThat(follower.exitCode()).as("%s", follower).isEqualTo(1);
            assertThat(follower.toString()).contains("UNAUTHENTICATED");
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
        server.setExecutor(serving);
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

    /** One example that runs, and what it has printed. */
    private record Run(Process process, Path out, Path err) {
        /** Only whole ones. */
        List<String> lines() {
            String text = read(out);
            return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
        }

        String line(int index) {
            Await.that("line " + index + " of " + out, SOON, () -> !process.isAlive() || lines().size() > index);
            assertThat(lines().size()).as("lines of %s", this).isGreaterThan(index);
            return lines().get(index);
        }

        Map<String, String> copy(int index) throws IOException {
            return JSON.readValue(line(index), new TypeReference<Map<String, String>>() {});
        }

        long fence() {
            assertThat(line(0)).as("%s", this).startsWith("holding ");
            return number(0, 1);
        }

        long firstStepMillis() {
            return number(1, 4);
        }

        long lastStepMillis() {
            return number(1, 6);
        }

        private long number(int line, int word) {
            return Long.parseLong(line(line).split(" ", -1)[word]);
        }

        void pressEnter() throws IOException {
            process.getOutputStream().write('\n');
            process.getOutputStream().flush();
        }

        int exitCode() {
            Await.that("the end of " + out, SOON, () -> !process.isAlive());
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
     * Passes requests on to the leader, but loses the answer that grants the lock. After the holder's first write it answers nothing
     * more, so opening the session or an early renewal is the last that was confirmed.
     */
    private final class FailingNode implements HttpHandler {
        private final AtomicBoolean silent = new AtomicBoolean();
        volatile long granted;
        /** When the last confirmed one came: later than it was sent. */
        volatile long renewalMillis;

        @Override
        public void handle(HttpExchange exchange) throws IOException {
            long cameMillis = System.currentTimeMillis();
            String target = exchange.getRequestURI().toString();
            if (silent.get()) {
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
                renewalMillis = cameMillis;
            } else if (target.equals("/batch")) {
                silent.set(true);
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
