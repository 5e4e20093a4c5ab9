package io.raftkv.snapshot;

/** A snapshot that nobody deletes until the hold is closed. */
public record HeldSnapshot(PublishedSnapshot snapshot, SnapshotHold hold) {}
