package io.raftkv.node.watch;

import io.raftkv.statemachine.KeyRange;
import java.util.LinkedHashSet;
import java.util.Set;

/** One range and its watchers. */
final class WatchTopic {
    final KeyRange range;
    final Set<Watcher> watchers = new LinkedHashSet<>();
    /** No key of the range has changed after this revision, as far as changes were handed out. */
    long lastChange;

    WatchTopic(KeyRange range, long lastChange) {
        this.range = range;
        this.lastChange = lastChange;
    }
}
