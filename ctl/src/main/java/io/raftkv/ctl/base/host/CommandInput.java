package io.raftkv.ctl.base.host;

import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.CountDownLatch;

/** Supplies a command's standard input. */
@FunctionalInterface
public interface CommandInput {
    CommandInput EMPTY = out -> {};

    /**
     * Sends nothing but stays open until the command exits, so that the command can detect the exit of this process.
     */
    CommandInput HELD_OPEN = out -> {
        try {
            new CountDownLatch(1).await();
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        }
    };

    /** Writes the input. Called once, on a dedicated thread. The stream is closed afterward. */
    void writeTo(OutputStream out) throws IOException;
}
