package io.raftkv.ctl.feature.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.KillableCtl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Runs {@code raftkvctl backup follow} with its default timeouts, and reads its progress from the output of all its
 * runs.
 */
final class FollowProcess {
    private static final Pattern STORED = Pattern.compile("(b-\\S+) .*, up to index (\\d+)\n");

    private final String repository;
    private final Path log;
    private final ProcessBuilder builder;
    private Process process;

    FollowProcess(Path home, String repository, Duration interval) throws IOException {
        this.repository = repository;
        log = home.resolve(repository + ".log");
        builder = new ProcessBuilder(
                        "target/dist/bin/raftkvctl",
                        "backup",
                        "follow",
                        "--repo",
                        repository,
                        "--interval",
                        interval.toMillis() + "ms")
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(name -> name.startsWith("RAFTKV") || name.startsWith("XDG_"));
        environment.put("HOME", home.toString());
        environment.put("TMPDIR", home.toString());
        environment.put("XDG_CONFIG_HOME", home.resolve("config").toString());
        environment.put("AWS_EC2_METADATA_DISABLED", "true");
        start();
    }

    String repository() {
        return repository;
    }

    void start() throws IOException {
        process = builder.start();
    }

    ProcessHandle handle() {
        return process.toHandle();
    }

    void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    void signal(String name) throws Exception {
        KillableCtl.signal(name, process);
    }

    /** Sends SIGTERM and returns the exit status. */
    int terminate() throws InterruptedException {
        process.destroy();
        Await.that("backup follow exits", KillableCtl.STEP_MAX, () -> !process.isAlive());
        return process.exitValue();
    }

    String output() throws IOException {
        return Files.readString(log);
    }

    List<String> storedIds() throws IOException {
        return stored().map(line -> line.group(1)).toList();
    }

    /** Returns the highest index that was reported as stored, or 0. */
    long storedIndex() throws IOException {
        return stored().mapToLong(line -> Long.parseLong(line.group(2))).max().orElse(0);
    }

    private Stream<MatchResult> stored() throws IOException {
        return STORED.matcher(output()).results();
    }

    void awaitStored(long index) throws InterruptedException {
        await("index " + index + " is stored", () -> storedIndex() >= index);
    }

    /** Waits for the condition, but fails immediately if the process has exited. */
    void await(String description, Callable<Boolean> condition) throws InterruptedException {
        Await.that(repository + ": " + description, KillableCtl.STEP_MAX, () -> {
            assertThat(process.isAlive())
                    .as("backup follow is running: %s", output())
                    .isTrue();
            return condition.call();
        });
    }
}
