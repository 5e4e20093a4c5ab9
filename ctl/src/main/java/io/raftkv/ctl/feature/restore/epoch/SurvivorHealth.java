package io.raftkv.ctl.feature.restore.epoch;

/** The condition of a survivor's files. */
public enum SurvivorHealth {
    WHOLE,
    /** Some data is corrupt, but the member does not need it. */
    DEGRADED,
    /** No agent can use the data, because it is corrupt or the member is fenced. */
    UNUSABLE,
    /** The files were deleted, so the data exists only until the agent stops. */
    DELETED,
    /** Like {@link #DELETED}, but the agent still votes. */
    DELETED_BUT_VOTING
}
