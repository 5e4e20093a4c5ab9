package io.raftkv.node.watch;

import java.util.List;

/**
 * The encoded changes after a {@link WatchCursor}.
 *
 * @param committedNanos the time of the first change
 * @param position a watcher's position after receiving this response
 */
record PreparedResponse(byte[] bytes, int changes, long committedNanos, long position) {
    /** @param offered the revision up to which all changes were offered to the batch */
    static PreparedResponse of(WatchSpec spec, EventBatch batch, long offered) {
        List<KeyChangeEvent> changes = batch.changes();
        return new PreparedResponse(
                spec.encode(batch.toResponse(offered)),
                changes.size(),
                changes.isEmpty() ? 0 : changes.get(0).committedNanos(),
                batch.coveredRevision(offered));
    }
}
