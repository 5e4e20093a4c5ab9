package io.raftkv.ctl.feature.restore;

/** The condition of a survivor's files. */
enum SurvivorHealth {
    WHOLE,
    /** Some data is corrupt, but the member does not need it. */
    DEGRADED,
    /** No agent can use the data, because it is corrupt or the member is fenced. */
    UNUSABLE
}
