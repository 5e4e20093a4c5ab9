package io.raftkv.ctl.feature.member;

/** What a machine gets before its agent can join, beside the program. Each change can be repeated. */
interface NodeSetup {
    boolean isConfigured();

    /** Writes the node's configuration once its own agent has checked it. What was there before is kept beside it. */
    void configure();

    void rollBackConfiguration();

    /**
     * Whether the data directory is marked as that of the life that begins with this operation: whatever the configuration
     * says, an agent that starts on it asks to join, and never founds a cluster.
     */
    boolean hasJoinMarker();

    /** There is a data directory, and its agent is down. */
    void writeJoinMarker();

    void deleteJoinMarker();
}
