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

/** A real agent process with its own directory, configuration and log. */
public final class TestNode implements Server {
    private static final Path DIST = Path.of(System.getProperty("raftkv.dist", "target/dist"));
    /** The JVM options for every test agent. A test that overrides the variable should append to this value. */
    public static final String JAVA_OPTS =
            "-Xmx192m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:C1MaxInlineSize=8 -XX:C1MaxInlineLevel=2"
                    + " -Xshare:auto -Draftkv.helloMillis=1000";

    /** Skips the bootstrap check's wait on a bootstrap node's first start, when no existing cluster can contact it. */
    private static final String SKIP_BOOTSTRAP_WAIT = " -Draftkv.foundingMillis=0";

    private static final Duration START_TIMEOUT = Duration.ofSeconds(90);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(40);
    private static final Duration SERVE_TIMEOUT = Duration.ofSeconds(60);

    private final String id;
    private final Path home;
    private final String host;
    private final int httpPort;
    private final int raftPort;
    private final Map<String, String> settings = new LinkedHashMap<>();
    private final Map<String, String> environment = new LinkedHashMap<>();
    private List<String> launcher = List.of();
    private Path binary = binaries().resolve("raftkv-agent");
    private Process process;
    private volatile boolean hasServed;

    /** @param host the address on which the node listens, and which it advertises */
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
        // Test machines may be busy, and most tests check durability instead of failover time.
        set("raft.election_timeout", "2s");
    }

    /** Returns the directory that contains {@code raftkv-agent} and its aliases. */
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

    /** Sets a configuration key for the next start. A {@code null} value removes the key. */
    public TestNode set(String key, String value) {
        if (value == null) {
            settings.remove(key);
        } else {
            settings.put(key, value);
        }
        return this;
    }

    /** Sets an environment variable for the next start. A {@code null} value removes the variable. */
    public TestNode setEnvironment(String name, String value) {
        if (value == null) {
            environment.remove(name);
        } else {
            environment.put(name, value);
        }
        return this;
    }

    /** Prefixes the next start with a command that execs the agent, such as {@code ip netns exec NAME}. */
    public TestNode launchedBy(String... command) {
        launcher = List.of(command);
        return this;
    }

    /** Makes the next start run another binary, such as an earlier version. */
    public TestNode running(Path otherBinary) {
        binary = otherBinary;
        return this;
    }

    /** Starts the process without waiting for it to respond. */
    public TestNode launch() {
        if (isAlive()) {
            throw new IllegalStateException(id + " is already running");
        }
        try {
            Files.createDirectories(home);
            Files.writeString(home.resolve("config.yaml"), yaml());
            // Linux divides CPU time among sessions first. Without its own session, a starting agent's single thread
            // competes with hundreds of threads in the running agents, and startup can take a minute.
            List<String> commandLine = new ArrayList<>(List.of("setsid"));
            commandLine.addAll(launcher);
            commandLine.add(binary.toString());
            commandLine.addAll(List.of(
                    "--config", home.resolve("config.yaml").toAbsolutePath().toString()));
            ProcessBuilder builder = new ProcessBuilder(commandLine);
            builder.environment().keySet().removeIf(name -> name.startsWith("RAFTKV_"));
            builder.environment().put("JAVA_OPTS", JAVA_OPTS);
            builder.environment().putAll(environment);
            if (process == null && "true".equals(settings.get("raft.bootstrap"))) {
                builder.environment().merge("JAVA_OPTS", SKIP_BOOTSTRAP_WAIT, String::concat);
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

    /** Starts the process and waits until {@code /health} returns 200. */
    public TestNode start() {
        return launch().awaitStarted();
    }

    /** Waits until the launched process returns 200 from {@code /health}. */
    public TestNode awaitStarted() {
        Await.that(id + " responds to /health, see " + log(), START_TIMEOUT, () -> {
            if (!isAlive()) {
                throw new AssertionError(id + " exited during startup: " + logTail());
            }
            return get("/health").status() == 200;
        });
        return this;
    }

    /**
     * Waits for a condition, and fails immediately if the process exits. The failure message includes the node's health
     * and the end of its log, because the message may be the only record of the run.
     */
    public void await(String description, Duration limit, Callable<Boolean> condition) {
        try {
            Await.that(id + " " + description, limit, () -> {
                if (!isAlive()) {
                    throw new AssertionError(
                            "exited with " + process.exitValue() + " before: " + id + " " + description);
                }
                return condition.call();
            });
        } catch (AssertionError failed) {
            throw new AssertionError(failed.getMessage() + "\nhealth: " + health() + "\nlog: " + logTail(), failed);
        }
    }

    private String health() {
        try {
            return isAlive() ? get("/health").text() : "none";
        } catch (IOException noResponse) {
            return noResponse.toString();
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

    /** Sends SIGKILL and waits for the process to exit. Unlike a power failure, this preserves the page cache. */
    public TestNode kill9() {
        process.destroyForcibly();
        awaitExit();
        return this;
    }

    /** Sends SIGTERM, as systemd does, and returns the exit code. */
    public int terminate() {
        process.destroy();
        return awaitExit();
    }

    /** Sends SIGSTOP, which freezes the process with its connections open until {@link #resume} is called. */
    public TestNode pause() {
        signal("STOP");
        return this;
    }

    /** Sends SIGCONT. */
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

    /** Waits for the process to exit, and returns its exit code. */
    public int awaitExit() {
        try {
            if (!process.waitFor(STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                throw new AssertionError(id + " did not exit: " + logTail());
            }
            return process.exitValue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }

    /** Deletes the data directory. */
    public TestNode wipe() {
        DirectoryTree.delete(data());
        return this;
    }

    /** The exit code and output of {@code raftkv-agent offline}. */
    public record Offline(int exitCode, String out, String err) {
        public String text() {
            return out + err;
        }
    }

    /** Runs {@code raftkv-agent offline COMMAND <data dir> ARGUMENTS}. */
    public Offline offline(String command, String... arguments) {
        List<String> commandLine =
                new ArrayList<>(List.of(DIST.resolve("bin/raftkv-agent").toString(), "offline", command));
        commandLine.add(data().toString());
        commandLine.addAll(List.of(arguments));
        try {
            ProcessBuilder builder = new ProcessBuilder(commandLine);
            builder.environment().put("JAVA_OPTS", JAVA_OPTS);
            builder.redirectError(home.resolve("offline.err").toFile());
            Process offlineProcess = builder.start();
            String out = new String(offlineProcess.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return new Offline(offlineProcess.waitFor(), out, Files.readString(home.resolve("offline.err")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }

    public TestResponse get(String path, String... headers) throws IOException {
        return recordIfServed(Http.send("GET", url(path), null, headers));
    }

    private TestResponse recordIfServed(TestResponse response) {
        if (response.status() < 300) {
            hasServed = true;
        }
        return response;
    }

    /** Sends a GET and retries it on 503 and 504, because a cluster on a busy machine may briefly have no leader. */
    public TestResponse getServed(String path) {
        return Await.until(id + " serves GET " + path, SERVE_TIMEOUT, () -> {
            TestResponse response = get(path);
            return response.status() == 503 || response.status() == 504 ? null : response;
        });
    }

    public TestResponse put(String key, String value, String... headers) throws IOException {
        return recordIfServed(Http.send("PUT", url("/keys/" + key), value.getBytes(StandardCharsets.UTF_8), headers));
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
