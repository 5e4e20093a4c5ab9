package io.raftkv.main;

import io.raftkv.util.DaemonThreads;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * Detects the parent process's exit by waiting for EOF on standard input. The kernel closes the parent's end of the
 * pipe even if the parent is killed. This is the only race-free method.
 */
final class ParentMonitor {
    private ParentMonitor() {}

    /** @param onParentExit called once on a dedicated thread; input before EOF is ignored */
    static void start(InputStream input, Runnable onParentExit) {
        DaemonThreads.start("raftkv-input-watch", () -> awaitEof(input, onParentExit));
    }

    private static void awaitEof(InputStream input, Runnable onParentExit) {
        try {
            input.transferTo(OutputStream.nullOutputStream());
        } catch (IOException unreadable) {
            // Treat this as EOF, because a later EOF could not be detected.
        }
        onParentExit.run();
    }
}
