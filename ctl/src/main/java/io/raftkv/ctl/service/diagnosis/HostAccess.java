package io.raftkv.ctl.service.diagnosis;

/** Describes whether this machine can run commands on a node's host. */
public enum HostAccess {
    /** The context has no SSH destination for the node, as with containers. */
    NOT_CONFIGURED,
    /** The command made no SSH connection. */
    NOT_CHECKED,
    AVAILABLE,
    /** The host did not respond. */
    UNREACHABLE,
    /** The host responded, but could not be inspected, for example because the login was rejected. */
    FAILED
}
