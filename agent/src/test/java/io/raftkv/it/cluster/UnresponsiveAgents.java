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

/**
 * Agents that run and do not answer. What their threads wait for is the only trace of some defects, and is gone with the
 * process.
 */
public final class UnresponsiveAgents {
    /** Beside the agent's log: the stack of each of its threads, and the locks that it holds. */
    private static final String DUMP = "threads.txt";

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(5);
    /** A process that was stopped by a signal never gives its threads. */
    private static final Duration THREADS_WITHIN = Duration.ofSeconds(5);
    /** With all above less than the 30 seconds that a test process has to end. */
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
            // Whoever asks is about to end the agents, and has to.
            System.err.println("no threads of the agent with " + config + ": " + e);
            return Optional.empty();
        }
    }

    /** Whether it answers a linearizable read. One that wants a token or TLS is taken for silent, as it may be. */
    private static boolean answers(Path config) throws IOException {
        Matcher address = HTTP_ADDRESS.matcher(Files.readString(config));
        if (!address.find()) {
            return false;
        }
        try {
            int status = Http.send(RESPONSE_TIMEOUT, "GET", "http://" + address.group(1) + "/keys/silent", null)
                    .status();
            return status == 200 || status == 404;
        } catch (IOException silent) {
            return false;
        }
    }

    /** Where the process does not give its threads, the file says so. */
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
