package io.raftkv.ctl.base.remedy;

/** A condition without which an {@link Action} fails. */
public enum Prerequisite {
    /** This machine can run commands on the hosts that the action changes. */
    HOST_ACCESS,
    LEADER,
    /** No member is down. */
    ALL_MEMBERS,
    /** No operation is running or interrupted. */
    NO_OPERATION
}
