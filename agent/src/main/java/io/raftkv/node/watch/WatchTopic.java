package io.raftkv.node.watch;

import io.raftkv.command.KeyRange;
import java.util.LinkedHashSet;
import java.util.Set;

/** A watched key range and its watchers. */
final class WatchTopic {
    final KeyRange range;
    final Set<Watcher> watchers = new LinkedHashSet<>();
    /** No dispatched change to this range has a higher revision. */
    long lastChange;

    WatchTopic(KeyRange range, long lastChange) {
        this.range = range;
        this.lastChange = lastChange;
    }
}
