package io.raftkv.ctl.service.kit;

/** The result of comparing a cluster with its newest recovery kit. */
public enum KitState {
    MISSING,
    /** A credential was rotated or the membership changed after the kit was created. */
    OUTDATED,
    CURRENT,
    UNKNOWN
}
