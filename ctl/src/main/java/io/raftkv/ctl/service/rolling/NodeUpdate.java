package io.raftkv.ctl.service.rolling;

import io.raftkv.ctl.base.output.CtlException;
import java.time.Duration;

/**
 * A change that is applied to a node during a restart: a new binary, a new configuration, or only the restart itself.
 * Implementations inspect the node instead of keeping state, so every method is idempotent.
 */
public interface NodeUpdate {
    /** Returns this change's part of the journaled step name, which must never be reworded. */
    String stepName(RollingUpdateTarget node);

    /** Returns a short description for the plan, such as {@code install raftkv-agent 1.1.0}. */
    default String description(RollingUpdateTarget node) {
        return stepName(node);
    }

    /** Returns how long a node must stay healthy, without logging an error, before the next node is updated. */
    default Duration observationPeriod() {
        return Duration.ofSeconds(10);
    }

    /** Returns whether updated nodes are preferred as the leader, regardless of their uptime. */
    default boolean prefersUpdatedLeader() {
        return true;
    }

    boolean isApplied(String node);

    /**
     * Waits, while the node is still serving, for anything that would prolong its downtime.
     *
     * @throws io.raftkv.ctl.base.output.CtlException if the node cannot be updated
     */
    default void prepare(String node) {}

    /** Applies the change. The node must be stopped. */
    void apply(String node);

    /** Returns whether the node is in its original state. */
    boolean isRolledBack(String node);

    /** Reverts the change. The node must be stopped. */
    void rollBack(String node);

    /**
     * Verifies the change after the node is serving again.
     *
     * @throws io.raftkv.ctl.base.output.CtlException if the change has not taken effect
     */
    default void verify(String node) {}

    /** Handles a logged error or a new health problem of an updated node that is ready. Throwing rolls the node back. */
    default void onNewError(CtlException error) {
        throw error;
    }

    /** Checks, while the node is still running, that its change can be rolled back. */
    default void prepareRollback(String node) {}
}
