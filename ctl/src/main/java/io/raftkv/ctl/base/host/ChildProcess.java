package io.raftkv.ctl.base.host;

import io.raftkv.ctl.base.output.InterruptHook;
import io.raftkv.util.DaemonThreads;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Runs a local process with a timeout and a limit on the captured standard error. */
public final class ChildProcess {
    private static final int ERROR_BYTES_MAX = 64 << 10;
    private static final int BUFFER_BYTES = 16 << 10;
    private static final Duration KILL_GRACE = Duration.ofMillis(500);
    /** The time to keep reading after the process exits. An orphaned child may keep the pipe open indefinitely. */
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(2);

    private final Process process;
    private final BoundedOutputStream errors = new BoundedOutputStream(ERROR_BYTES_MAX);
    private volatile Throwable outputFailure;

    private ChildProcess(Process process) {
        this.process = process;
    }

    /**
     * @param output see {@link CommandRunner#run}
     * @return empty on timeout, in which case the process and its children have been killed unless they belong to
     *     another user
     * @throws IOException if the program cannot be started
     */
    static Optional<CommandExit> run(List<String> arguments, CommandInput input, OutputStream output, Duration timeout)
            throws IOException {
        ProcessBuilder builder = new ProcessBuilder(SetsidCommandWrapper.of(arguments));
        CommandLocale.applyTo(builder.environment());
        ChildProcess child = new ChildProcess(builder.start());
        try (InterruptHook ignored = InterruptHook.run(child::kill)) {
            return child.awaitExit(input, output, timeout);
        } finally {
            child.kill();
        }
    }

    private Optional<CommandExit> awaitExit(CommandInput input, OutputStream output, Duration timeout) {
        Thread feeder = DaemonThreads.start("feed child process", () -> feed(input));
        Thread reader = DaemonThreads.start("read child process", () -> pump(process.getInputStream(), output, true));
        Thread errorReader =
                DaemonThreads.start("read errors child process", () -> pump(process.getErrorStream(), errors, false));
        try {
            boolean exited = process.waitFor(timeout.toNanos(), TimeUnit.NANOSECONDS);
            if (!exited) {
                kill();
            }
            feeder.interrupt();
            reader.join(DRAIN_TIMEOUT.toMillis());
            errorReader.join(DRAIN_TIMEOUT.toMillis());
            rethrow();
            return exited ? Optional.of(new CommandExit(process.exitValue(), errors.redactedText())) : Optional.empty();
        } catch (InterruptedException e) {
            kill();
            Thread.currentThread().interrupt();
            throw new HostException(HostProblem.HOST_COMMAND_FAILED, "interrupted", null, e);
        }
    }

    private void rethrow() {
        if (outputFailure instanceof RuntimeException failure) {
            throw failure;
        }
        if (outputFailure instanceof Error failure) {
            throw failure;
        }
        if (outputFailure != null) {
            throw new java.io.UncheckedIOException((IOException) outputFailure);
        }
    }

    /** Writes the process's standard input. */
    private void feed(CommandInput input) {
        try (OutputStream in = process.getOutputStream()) {
            input.writeTo(in);
        } catch (IOException exitedEarly) {
            // The process exited without reading all input. Its exit status shows whether that is an error.
        }
    }

    private void pump(InputStream from, OutputStream to, boolean killOnFailure) {
        byte[] buffer = new byte[BUFFER_BYTES];
        while (true) {
            int length;
            try {
                length = from.read(buffer);
            } catch (IOException closed) {
                return;
            }
            if (length < 0) {
                return;
            }
            try {
                to.write(buffer, 0, length);
            } catch (IOException | RuntimeException | Error failure) {
                if (killOnFailure) {
                    outputFailure = failure;
                    kill();
                }
                return;
            }
        }
    }

    /** Kills the process and its descendants, such as an ssh ProxyCommand or a program started by a shell. */
    private void kill() {
        if (!process.isAlive()) {
            return;
        }
        List<ProcessHandle> all = process.descendants().toList();
        process.destroy();
        all.forEach(ProcessHandle::destroy);
        try {
            if (!process.waitFor(KILL_GRACE.toMillis(), TimeUnit.MILLISECONDS)) {
                all.forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
