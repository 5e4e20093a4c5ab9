package io.raftkv.main;

import io.raftkv.util.DaemonThreads;
import java.io.IOException;
import java.io.InputStream;

/**
 * Notices when the process that started this one has ended. That process held the other end of standard input, which
 * the kernel closes even if the process was killed. No other way to detect this is free of races.
 */
final class ParentMonitor {
    private ParentMonitor() {}

    /** @param onParentExit called once, from a thread of its own; what is read before the end is ignored */
    static void start(InputStream input, Runnable onParentExit) {
        DaemonThreads.start("raftkv-input-watch", () -> awaitEof(input, onParentExit));
    }

    private static void awaitEof(InputStream input, Runnable onParentExit) {
        byte[] ignored = new byte[256];
        try {
            int count;
            do {
                count = input.read(ignored);
            } while (count >= 0);
        } catch (IOException unreadable) {
            // The same as an end: after this, nothing could tell us about one.
        }
        onParentExit.run();
    }
}
