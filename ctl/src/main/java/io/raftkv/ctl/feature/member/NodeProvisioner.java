package io.raftkv.ctl.feature.member;

/** Prepares a host's configuration and data directory so that its agent can join. Every change is idempotent. */
interface NodeProvisioner {
    boolean isConfigured();

    /** Writes the node's configuration after its own agent has validated it. The previous file is kept alongside. */
    void configure();

    void rollBackConfiguration();

    /**
     * Returns whether the data directory has this operation's join marker. An agent that starts with the marker always
     * joins and never bootstraps a cluster, regardless of its configuration.
     */
    boolean hasJoinMarker();

    /** Writes the join marker. The data directory must exist and the agent must be stopped. */
    void writeJoinMarker();

    void deleteJoinMarker();
}
