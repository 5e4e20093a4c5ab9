package io.raftkv.node.watch;

import io.raftkv.command.KeyRange;

/** The key range and encoding of a watch. Changes are encoded once for all watchers with equal specs. */
public record WatchSpec(KeyRange range, boolean values, WatchEncoder format) {
    byte[] encode(WatchResponse watchResponse) {
        return format.encode(watchResponse, values);
    }
}
