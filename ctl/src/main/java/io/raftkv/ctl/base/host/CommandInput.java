package io.raftkv.ctl.base.host;

import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.CountDownLatch;

/** What a command reads from its standard input. */
@FunctionalInterface
public interface CommandInput {
    CommandInput EMPTY = out -> {};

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
