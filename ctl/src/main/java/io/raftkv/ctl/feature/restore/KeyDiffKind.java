package io.raftkv.ctl.feature.restore;

/** The way in which a key has changed since the restore point. */
enum KeyDiffKind {
    DELETED,
    CHANGED,
    CREATED
}
