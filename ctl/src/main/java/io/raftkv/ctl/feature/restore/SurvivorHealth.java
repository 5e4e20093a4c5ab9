package io.raftkv.ctl.feature.restore;

/** What can be done with its files. */
enum SurvivorHealth {
    WHOLE,
    /** Something is damaged that it does not need. */
    DEGRADED,
    /** No agent can continue with it: it is damaged, or fenced by the others. */
    UNUSABLE
}
