package io.raftkv.it.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Saves thread dumps of unresponsive agents before they are killed, because some bugs leave no other trace. */
public final class UnresponsiveAgents {
    /** The name of the thread dump, next to the agent's log. */
    private static final String DUMP = "threads.txt";

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(5);
    /** The attach timeout, because jstack cannot attach to a paused process. */
    private static final Duration THREADS_WITHIN = Duration.ofSeconds(5);
    /** Together, the timeouts stay below the 30 seconds in which a test JVM must exit. */
    private static final Duration DUMPED_WITHIN = Duration.ofSeconds(15);

    private static final Path JSTACK = Path.of(System.getProperty("java.home"), "bin", "jstack");
    private static final Pattern HTTP_ADDRESS = Pattern.compile("http_addr: *\"?([^\"\\s]+)");
    private static final Executor THREAD_FOR_EACH = task -> new Thread(task, "silent-agents").start();

    private UnresponsiveAgents() {}

    /**
     * Writes a thread dump of every silent agent whose {@code config.yaml} is somewhere in this directory, beside that
     * file.
     *
     * @return the dumps
     */
    public static List<Path> dumpThreads(Path home) {
        List<CompletableFuture<Optional<Path>>> dumps = ProcessHandle.allProcesses()
                .flatMap(process -> configuration(process, home.toAbsolutePath()).stream()
                        .map(config -> CompletableFuture.supplyAsync(() -> dump(process, config), THREAD_FOR_EACH)))
                .toList();
        return dumps.stream().flatMap(dump -> dump.join().stream()).sorted().toList();
    }

    private static Optional<Path> configuration(ProcessHandle process, Path home) {
        List<String> line = List.of(process.info().arguments().orElse(new String[0]));
        int at = line.indexOf("--config") + 1;
        return at > 0 && line.contains("io.raftkv.main.Main") && at < line.size()
                ? Optional.of(Path.of(line.get(at))).filter(config -> config.startsWith(home))
                : Optional.empty();
    }

    private static Optional<Path> dump(ProcessHandle process, Path config) {
        try {
            if (answers(config)) {
                return Optional.empty();
            }
            Path dump = config.resolveSibling(DUMP);
            dump(process.pid(), dump);
            return Optional.of(dump);
        } catch (IOException e) {
            // The caller must still be able to kill the agents.
            System.err.println("no threads of the agent with " + config + ": " + e);
            return Optional.empty();
        }
    }

    /** Returns whether the agent serves a linearizable read. An agent that requires a token or TLS fails this check. */
    private static boolean answers(Path config) throws IOException {
        Matcher address = HTTP_ADDRESS.matcher(Files.readString(config));
        if (!address.find()) {
            return false;
        }
        try {
            String authority = address.group(1).replaceFirst("^:", "127.0.0.1:");
            int status = Http.send(RESPONSE_TIMEOUT, "GET", "http://" + authority + "/keys/silent", null)
                    .status();
            return status == 200 || status == 404;
        } catch (IOException silent) {
            return false;
        }
    }

    /** If jstack fails, the file contains its error message. */
    private static void dump(long pid, Path dump) throws IOException {
        Process jstack = new ProcessBuilder(
                        JSTACK.toString(),
                        "-J-Dsun.tools.attach.attachTimeout=" + THREADS_WITHIN.toMillis(),
                        "-l",
                        Long.toString(pid))
                .redirectErrorStream(true)
                .redirectOutput(dump.toFile())
                .start();
        try {
            jstack.waitFor(DUMPED_WITHIN.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            jstack.destroyForcibly();
        }
        Files.deleteIfExists(Path.of("/tmp/.java_pid" + pid)); // a process that is killed leaves it
    }
}
