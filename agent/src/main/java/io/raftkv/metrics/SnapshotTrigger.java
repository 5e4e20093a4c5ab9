package io.raftkv.metrics;

/** Why a snapshot was made. */
public enum SnapshotTrigger {
    AUTO,
    MANUAL,
    INSTALL
}
