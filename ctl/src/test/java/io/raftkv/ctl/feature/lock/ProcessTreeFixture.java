package io.raftkv.ctl.feature.lock;

import io.raftkv.ctl.base.host.ProcessIdentity;
import io.raftkv.ctl.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A command with two descendants that are hard to find. One runs in a new session, and the other runs in a new process
 * group with a cleared environment.
 */
final class ProcessTreeFixture implements AutoCloseable {
    static final Duration SOON = Duration.ofSeconds(30);

    private static final String SCRIPT = """
            cd "$1"
            (setsid sh -c 'echo $$ >>pids; exec sleep 120' &)
            (env -i PATH="$PATH" timeout 120 sh -c 'echo $$ >>pids; exec sleep 120' &)
            until [ "$(cat pids 2>/dev/null | wc -l)" = 2 ]; do sleep 0.02; done
            echo $$ >>pids
            """;
    private static final int PROCESS_COUNT = 3;

    private final Path directory;
    private final List<ProcessIdentity> processes = new ArrayList<>();

    ProcessTreeFixture(Path home) throws IOException {
        this.directory = Files.createTempDirectory(home, "brood");
    }

    /**
     * Returns the arguments for {@code sh}. The script runs {@code prelude} first and then runs for about two minutes.
     */
    List<String> arguments(String prelude) {
        String rest = "for i in $(seq 2400); do sleep 0.05; done 2>/dev/null";
        return List.of("-c", prelude + "\n" + SCRIPT + rest, "sh", directory.toString());
    }

    Path file(String name) {
        return directory.resolve(name);
    }

    void awaitStart() throws IOException, InterruptedException {
        Await.that(
                "the command has started",
                SOON,
                () -> Files.readAllLines(file("pids")).size() == PROCESS_COUNT);
        for (String pid : Files.readAllLines(file("pids"))) {
            processes.add(ProcessIdentity.of(Long.parseLong(pid)).orElseThrow());
        }
    }

    /** Returns the PID of the command's own shell. */
    long pid() {
        return processes.get(PROCESS_COUNT - 1).pid();
    }

    List<Long> runningPids() throws IOException {
        List<Long> running = new ArrayList<>();
        for (ProcessIdentity process : processes) {
            process.state().ifPresent(state -> running.add(process.pid()));
        }
        return running;
    }

    void awaitEnd() throws InterruptedException {
        Await.that(
                "all processes of the command have exited",
                SOON,
                () -> runningPids().isEmpty());
    }

    @Override
    public void close() throws IOException {
        runningPids().forEach(pid -> ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly));
    }
}
