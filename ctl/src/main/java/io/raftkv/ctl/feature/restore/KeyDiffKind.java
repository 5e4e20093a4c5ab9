package io.raftkv.ctl.feature.restore;

/** What has happened to a key since. */
enum KeyDiffKind {
    DELETED,
    CHANGED,
    CREATED
}
