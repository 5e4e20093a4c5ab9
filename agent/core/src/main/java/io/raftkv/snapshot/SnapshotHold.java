package io.raftkv.snapshot;

/** Keeps one snapshot from being pruned. */
public interface SnapshotHold extends AutoCloseable {
    @Override
    void close();
}
