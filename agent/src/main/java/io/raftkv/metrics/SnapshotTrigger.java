package io.raftkv.metrics;

/** The reason that a snapshot was created. */
public enum SnapshotTrigger {
    AUTO,
    MANUAL,
    INSTALL
}
