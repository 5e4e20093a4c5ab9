package io.raftkv.ctl.base.cluster;

import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.output.CtlException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The interface through which procedures inspect and change a running cluster. Every change is idempotent. */
public interface Cluster {
    ClusterStatus status();

    /** Returns the first status that meets the condition, or the last status if the timeout expires. */
    default ClusterStatus awaitStatus(Duration timeout, Predicate<ClusterStatus> condition) {
        return timeouts().await(timeout, this::status, condition);
    }

    /** Like {@link #awaitStatus}, but throws if the timeout expires. */
    default ClusterStatus requireStatus(
            Duration timeout, Predicate<ClusterStatus> condition, Supplier<CtlException> onTimeout) {
        return timeouts().poll(timeout, () -> Optional.of(status()).filter(condition), onTimeout);
    }

    /** Returns the timeouts for waiting on the cluster. */
    Timeouts timeouts();

    /** Returns a node, whether or not it is up. */
    ManagedNode node(String id);

    /** Returns a node that need not be in the inventory yet. */
    ManagedNode node(NodeEntry entry);

    /** Transfers leadership, and returns once the new leader has committed an entry. */
    void transferLeadership(String toNode);

    /** Adds a node to the cluster, whether or not it is running yet. */
    void admit(JoinRequest node);

    /**
     * Starts a node whose data directory is empty, so that it joins through the given members instead of the addresses
     * that it was installed with. Fails with the agent's reason if no member admits the node.
     *
     * @param members the members' URLs, with the running members first
     * @param listener receives the reason that the node has not joined yet
     */
    default void startAndJoin(ManagedNode node, List<String> members, Consumer<String> listener) {
        NodeStarter.join(node, timeouts().start());
    }

    /** Removes a node, whether or not it is running. If it is the leader, leadership is transferred first. */
    void remove(String id);

    /**
     * Queries every running member for its view of the node's suffrage.
     *
     * @param suffrage the expected suffrage, or empty if no member should list the node
     * @return the IDs of the members that report something else
     */
    List<String> disagreeingMembers(String id, Optional<String> suffrage);
}
