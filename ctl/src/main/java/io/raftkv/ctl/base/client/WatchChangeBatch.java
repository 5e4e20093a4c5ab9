package io.raftkv.ctl.base.client;

import io.raftkv.api.kv.WatchChange;
import java.util.List;

/**
 * The changes between the previous bookmark and this revision.
 *
 * @param reset whether the changes are instead the full current contents
 */
public record WatchChangeBatch(long revision, boolean reset, List<WatchChange> changes) {
    public WatchChangeBatch {
        changes = List.copyOf(changes);
    }
}
