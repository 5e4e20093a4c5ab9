package io.raftkv.it.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/** One real agent process, its directory, its configuration and its log. */
public final class TestNode implements Server {
    private static final Path DIST = Path.of(System.getProperty("raftkv.dist", "target/dist"));
    /** Of every agent here; a test that sets this variable adds to it. */
    public static final String JAVA_OPTS =
            "-Xmx192m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:C1MaxInlineSize=8 -XX:C1MaxInlineLevel=2"
                    + " -Xshare:auto -Draftkv.helloMillis=1000";

    /** For the first start of a founder: nobody can count on it yet, so it need not listen for those who do. */
    private static final String FOUND_AT_ONCE = " -Draftkv.foundingMillis=0";

    private static final Duration STARTED_WITHIN = Duration.ofSeconds(90);
    private static final Duration STOPPED_WITHIN = Duration.ofSeconds(40);
    private static final Duration SERVED_WITHIN = Duration.ofSeconds(60);

    private final String id;
    private final Path home;
    private final String host;
    private final int httpPort;
    private final int raftPort;
    private final Map<String, String> settings = new LinkedHashMap<>();
    private final Map<String, String> environment = new LinkedHashMap<>();
    private List<String> launcher = List.of();
    private Path program = binaries().resolve("raftkv-agent");
    private Process process;
    private volatile boolean hasServed;

    /** @param host the address that the node listens on and is reached at */
    public TestNode(String id, Path home, String host, int httpPort, int raftPort) {
        this.id = id;
        this.home = home;
        this.host = host;
        this.httpPort = httpPort;
        this.raftPort = raftPort;
        set("server.http_addr", host + ":" + httpPort);
        set("storage.data_dir", data().toString());
        set("storage.reserve", "1MiB");
        set("raft.enabled", "true");
        set("raft.node_id", id);
        set("raft.raft_addr", host + ":" + raftPort);
        set("raft.advertise_addr", raftAddress());
        // These machines may be busy: a test is about what survives, not about how fast a leader is found.
        set("raft.election_timeout", "2s");
    }

    /** Where {@code raftkv-agent} and its other names stand. */
    public static Path binaries() {
        return DIST.resolve("bin").toAbsolutePath();
    }

    @Override
    public String id() {
        return id;
    }

    public Path data() {
        return home.resolve("data").toAbsolutePath();
    }

    public Path log() {
        return home.resolve("agent.log").toAbsolutePath();
    }

    public String raftAddress() {
        return host + ":" + raftPort;
    }

    public int httpPort() {
        return httpPort;
    }

    public int raftPort() {
        return raftPort;
    }

    @Override
    public String url(String path) {
        return ("true".equals(settings.get("tls.enabled")) ? "https" : "http") + "://" + host + ":" + httpPort + path;
    }

    /** Sets a key of the configuration for the next start; {@code null} takes it out. */
    public TestNode set(String key, String value) {
        if (value == null) {
            settings.remove(key);
        } else {
            settings.put(key, value);
        }
        return this;
    }

    /** Sets a variable of the process's environment for the next start; {@code null} takes it out. */
    public TestNode setEnvironment(String name, String value) {
        if (value == null) {
            environment.remove(name);
        } else {
            environment.put(name, value);
        }
        return this;
    }

    /**
     * Lets the next start go through a command that replaces itself by the agent, such as {@code ip netns exec NAME}.
     */
    public TestNode launchedBy(String... command) {
        launcher = List.of(command);
        return this;
    }

    /** Lets the next start run another program, such as that of an earlier version. */
    public TestNode running(Path otherProgram) {
        program = otherProgram;
        return this;
    }

    /** Starts the process and returns at once. */
    public TestNode launch() {
        if (isAlive()) {
            throw new IllegalStateException(id + " runs already");
        }
        try {
            Files.createDirectories(home);
            Files.writeString(home.resolve("config.yaml"), yaml());
            // Linux shares the processors out among sessions first. Without one of its own, the one thread of an agent
            // that
            // starts gets as little as each of the hundreds in agents that serve, and a start can take a minute.
            List<String> line = new ArrayList<>(List.of("setsid"));
            line.addAll(launcher);
            line.add(program.toString());
            line.addAll(List.of(
                    "--config", home.resolve("config.yaml").toAbsolutePath().toString()));
            ProcessBuilder builder = new ProcessBuilder(line);
            builder.environment().keySet().removeIf(name -> name.startsWith("RAFTKV_"));
            builder.environment().put("JAVA_OPTS", JAVA_OPTS);
            builder.environment().putAll(environment);
            if (process == null && "true".equals(settings.get("raft.bootstrap"))) {
                builder.environment().merge("JAVA_OPTS", FOUND_AT_ONCE, String::concat);
            }
            builder.redirectErrorStream(true);
            builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()));
            hasServed = false;
            process = builder.start();
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts the process and waits until it answers. */
    public TestNode start() {
        return launch().awaitStarted();
    }

    /** Waits until a process that was launched answers. */
    public TestNode awaitStarted() {
        Await.that(id + " answers /health, see " + log(), STARTED_WITHIN, () -> {
            if (!isAlive()) {
                throw new AssertionError(id + " ended at its start: " + logTail());
            }
            return get("/health").status() == 200;
        });
        return this;
    }

    /**
     * Waits for something of a node that has to keep running, and fails at once when it has ended. The failure has the node's
     * health and the end of its log, because it may be all that is kept of a run.
     */
    public void await(String description, Duration limit, Callable<Boolean> look) {
        try {
            Await.that(id + " " + description, limit, () -> {
                if (!isAlive()) {
                    throw new AssertionError(
                            "ended with " + process.exitValue() + " before: " + id + " " + description);
                }
                return look.call();
            });
        } catch (AssertionError failed) {
            throw new AssertionError(failed.getMessage() + "\nhealth: " + health() + "\nlog: " + logTail(), failed);
        }
    }

    private String health() {
        try {
            return isAlive() ? get("/health").text() : "none";
        } catch (IOException unanswered) {
            return unanswered.toString();
        }
    }

    public long pid() {
        return process.pid();
    }

    public boolean isAlive() {
        return process != null && process.isAlive();
    }

    /** Whether the process runs, but has not yet responded successfully to {@link #get} or {@link #put}. */
    boolean isStarting() {
        return isAlive() && !hasServed;
    }

    /** As a power cut that the page cache survives. */
    public TestNode kill9() {
        process.destroyForcibly();
        awaitExit();
        return this;
    }

    /** SIGTERM, as systemd sends it. @return the exit code */
    public int terminate() {
        process.destroy();
        return awaitExit();
    }

    /** SIGSTOP: the process stays where it is, with all its connections, until {@link #resume}. */
    public TestNode pause() {
        signal("STOP");
        return this;
    }

    /** SIGCONT. */
    public TestNode resume() {
        signal("CONT");
        return this;
    }

    private void signal(String name) {
        try {
            Process kill = new ProcessBuilder("kill", "-" + name, Long.toString(pid()))
                    .redirectErrorStream(true)
                    .start();
            String output = new String(kill.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (kill.waitFor() != 0) {
                throw new AssertionError("kill -" + name + " of " + id + ": " + output);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }

    /** Waits for the end of the process. @return its exit code */
    public int awaitExit() {
        try {
            if (!process.waitFor(STOPPED_WITHIN.toSeconds(), TimeUnit.SECONDS)) {
                throw new AssertionError(id + " did not end: " + logTail());
            }
            return process.exitValue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }

    /** Empties the data directory. */
    public TestNode wipe() {
        DirectoryTree.delete(data());
        return this;
    }

    /** What {@code raftkv-agent offline} said, and how it ended. */
    public record Offline(int exitCode, String out, String err) {
        public String text() {
            return out + err;
        }
    }

    /** {@code raftkv-agent offline COMMAND … <data dir> MORE}, as an operator types it. */
    public Offline offline(String command, String... more) {
        List<String> line =
                new ArrayList<>(List.of(DIST.resolve("bin/raftkv-agent").toString(), "offline", command));
        line.add(data().toString());
        line.addAll(List.of(more));
        try {
            ProcessBuilder builder = new ProcessBuilder(line);
            builder.environment().put("JAVA_OPTS", JAVA_OPTS);
            builder.redirectError(home.resolve("offline.err").toFile());
            Process ended = builder.start();
            String out = new String(ended.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return new Offline(ended.waitFor(), out, Files.readString(home.resolve("offline.err")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }

    public TestResponse get(String path, String... headers) throws IOException {
        return noted(Http.send("GET", url(path), null, headers));
    }

    private TestResponse noted(TestResponse response) {
        if (response.status() < 300) {
            hasServed = true;
        }
        return response;
    }

    /** The answer once there is one: on a busy machine a leader may be missing for a moment more. */
    public TestResponse getServed(String path) {
        return Await.until(id + " answers GET " + path, SERVED_WITHIN, () -> {
            TestResponse response = get(path);
            return response.status() == 503 || response.status() == 504 ? null : response;
        });
    }

    public TestResponse put(String key, String value, String... headers) throws IOException {
        return noted(Http.send("PUT", url("/keys/" + key), value.getBytes(StandardCharsets.UTF_8), headers));
    }

    public TestResponse delete(String key, String... headers) throws IOException {
        return Http.send("DELETE", url("/keys/" + key), null, headers);
    }

    public TestResponse post(String path, String json) throws IOException {
        return Http.send("POST", url(path), json.getBytes(StandardCharsets.UTF_8), "Content-Type", "application/json");
    }

    public JsonNode json(String path) throws IOException {
        return get(path).json();
    }

    public String logText() {
        try {
            return Files.exists(log()) ? Files.readString(log()) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public String logTail() {
        String text = logText();
        return text.substring(Math.max(0, text.length() - 3000));
    }

    private String yaml() {
        StringBuilder yaml = new StringBuilder();
        settings.keySet().stream()
                .map(key -> key.substring(0, key.indexOf('.')))
                .distinct()
                .forEach(section -> {
                    yaml.append(section).append(":\n");
                    settings.forEach((key, value) -> {
                        if (key.startsWith(section + ".")) {
                            yaml.append("  ")
                                    .append(key.substring(section.length() + 1))
                                    .append(": \"")
                                    .append(value)
                                    .append("\"\n");
                        }
                    });
                });
        return yaml.toString();
    }
}
