package io.raftkv.ctl.programs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.Await;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/** A process and the file that receives its stdout and stderr. */
record RunningProgram(Process process, Path log) {
    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    String output() throws IOException {
        return new String(Files.readAllBytes(log), UTF_8);
    }

    /** Waits for a condition, and fails immediately if the program exits first. */
    void await(String description, Callable<Boolean> condition) throws Exception {
        Await.that(description + "; see " + log, TIMEOUT, () -> {
            assertRunning();
            return condition.call();
        });
    }

    void awaitOutput(String text) throws Exception {
        await("the program prints '" + text + "'", () -> output().contains(text));
    }

    void assertRunning() throws IOException {
        if (!process.isAlive()) {
            throw new AssertionError("the program exited with " + process.exitValue() + ": " + output());
        }
    }

    /** Sends the last input to the program. */
    RunningProgram input(String text) throws IOException {
        try (OutputStream stdin = process.getOutputStream()) {
            stdin.write(text.getBytes(UTF_8));
        }
        return this;
    }

    /** Requires exit code 0, and returns the output. */
    String succeed() throws Exception {
        assertThat(awaitExit()).as("%s", output()).isZero();
        return output().strip();
    }

    /** Like {@link #succeed()}, but waits longer. */
    String succeed(Duration extraTime) throws Exception {
        process.waitFor(extraTime.toSeconds(), TimeUnit.SECONDS);
        return succeed();
    }

    /** Requires an exit code other than 0, and returns the output. */
    String fail() throws Exception {
        assertThat(awaitExit()).as("%s", output()).isNotZero();
        return output();
    }

    void terminate() throws Exception {
        process.destroy();
        awaitExit();
    }

    void kill() throws Exception {
        if (process.isAlive()) {
            List<ProcessHandle> children = process.descendants().toList();
            process.destroyForcibly();
            children.forEach(ProcessHandle::destroyForcibly);
            awaitExit();
        }
    }

    int awaitExit() throws Exception {
        assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .as("the program exits: %s", output())
                .isTrue();
        return process.exitValue();
    }
}
