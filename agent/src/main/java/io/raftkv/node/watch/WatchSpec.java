package io.raftkv.node.watch;

import io.raftkv.statemachine.KeyRange;

/** Watchers with equal subjects get the same bytes for the same changes, which are encoded once. */
public record WatchSpec(KeyRange range, boolean values, WatchEncoder format) {
    byte[] encode(WatchResponse watchResponse) {
        return format.encode(watchResponse, values);
    }
}
