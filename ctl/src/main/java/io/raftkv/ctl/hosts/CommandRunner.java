package io.raftkv.ctl.hosts;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/** Starts programs on one machine: through OpenSSH, or on this one. Safe for many threads. */
public interface CommandRunner {
    /** How a program ended; see {@link CommandOutcome}. */
    record Ending(int exitStatus, String errors) {}

    /**
     * Runs a program to its end.
     *
     * @param output receives standard output as it comes; what it throws stops the program and is thrown here
     * @throws HostException when the machine was not reached, or time ran out; never for how the program ended
     */
    Ending run(HostCommand command, OutputStream output);

    /** What a command reads from its standard input. */
    @FunctionalInterface
    public interface CommandInput {
        CommandInput NOTHING = out -> {};

        /**
         * Sends nothing, but stays open until the command has ended, so that the command notices when this process is
         * gone.
         */
        CommandInput HELD_OPEN = out -> {
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException ended) {
                Thread.currentThread().interrupt();
            }
        };

        /** Called once, from a thread of its own; the stream is closed afterwards. */
        void writeTo(OutputStream out) throws IOException;
    }

    /**
     * How a command on a host ended.
     *
     * @param output what it wrote to standard output, as it is
     * @param errors the end of what it wrote to standard error, redacted
     */
    public record CommandOutcome(int exitStatus, byte[] output, String errors) {
        public boolean isSuccess() {
            return exitStatus == 0;
        }

        public String text() {
            return new String(output, StandardCharsets.UTF_8);
        }

        public List<String> lines() {
            return text().lines().toList();
        }
    }
}
