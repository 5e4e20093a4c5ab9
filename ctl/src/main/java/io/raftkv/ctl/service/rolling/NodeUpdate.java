package io.raftkv.ctl.service.rolling;

import java.time.Duration;

/**
 * What is different on a node once it was restarted: its program, its configuration, or nothing but its process. What is
 * there is looked at, and remembered nowhere, so each of these can be repeated.
 */
public interface NodeUpdate {
    /** For the plan, a few words such as {@code install raftkv-agent 1.1.0}. */
    String describe(RollingUpdateTarget node);

    /** For how long a node has to serve without trouble, and log no error, before the next one is touched. */
    default Duration observationPeriod() {
        return Duration.ofSeconds(10);
    }

    /** Whether a node that has it should lead rather than one that has not, however briefly it has run. */
    default boolean prefersUpdatedLeader() {
        return true;
    }

    boolean isApplied(String node);

    /**
     * While the node still serves: waits for what would keep it down for longer than necessary.
     *
     * @throws io.raftkv.ctl.base.output.CtlException when it could not be changed
     */
    default void prepare(String node) {}

    /** Only while the node is down. */
    void apply(String node);

    /** Whether the node has what it had before. */
    boolean isRolledBack(String node);

    /** Only while the node is down. */
    void rollBack(String node);

    /**
     * Looks at the node that serves again.
     *
     * @throws io.raftkv.ctl.base.output.CtlException when it does not run with what was made
     */
    default void verify(String node) {}
}
