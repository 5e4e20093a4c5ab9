package io.raftkv.node.watch;

/** Identifies the next response of all watchers that have the same spec and position. */
record WatchCursor(WatchSpec subject, long position) {
    static WatchCursor of(Watcher watcher) {
        return new WatchCursor(watcher.request.subject(), watcher.position);
    }
}
