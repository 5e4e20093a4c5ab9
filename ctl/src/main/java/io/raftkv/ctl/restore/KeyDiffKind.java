package io.raftkv.ctl.restore;

/** What has happened to a key since. */
enum KeyDiffKind {
    DELETED,
    CHANGED,
    CREATED
}
