package io.raftkv.ctl.base.client;

import io.raftkv.api.kv.WatchChange;
import java.util.List;

/**
 * All that has happened between the last bookmark and this revision.
 *
 * @param reset whether the changes are the whole content instead
 */
public record WatchBookmark(long revision, boolean reset, List<WatchChange> changes) {
    public WatchBookmark {
        changes = List.copyOf(changes);
    }
}
