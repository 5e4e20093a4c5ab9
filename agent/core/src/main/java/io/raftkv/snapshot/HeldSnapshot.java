package io.raftkv.snapshot;

/** A snapshot that is protected from pruning until its hold is closed. */
public record HeldSnapshot(PublishedSnapshot snapshot, SnapshotHold hold) {}
