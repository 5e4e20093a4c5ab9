package io.raftkv.ctl.feature.kv.watch;

/** Thrown when no reachable node has all changes since the last bookmark. */
final class WatchGapException extends Exception {
    private static final long serialVersionUID = 1L;

    WatchGapException(long after) {
        super("the changes after revision " + after + " are no longer in the watch buffer or the revision history");
    }
}
