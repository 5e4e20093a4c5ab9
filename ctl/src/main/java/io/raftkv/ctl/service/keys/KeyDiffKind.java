package io.raftkv.ctl.service.keys;

/** The way in which a key differs from an earlier state. */
public enum KeyDiffKind {
    DELETED,
    CHANGED,
    CREATED
}
