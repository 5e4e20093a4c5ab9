package io.raftkv.ctl.base.cluster;

import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.ctl.base.context.NodeEntry;
import java.util.List;
import java.util.Optional;

/** A living cluster, as procedures look at it and work on it. Each change can be repeated. */
public interface Cluster {
    ClusterStatus status();

    /** How long is waited for it. */
    Timeouts timeouts();

    /** One of its nodes, whether it is up or not. */
    ManagedNode node(String id);

    /** One that the inventory need not have yet. */
    ManagedNode node(NodeEntry entry);

    /** Hands leadership over, and returns when the new leader has committed. */
    void transferLeadership(String toNode);

    /** Lets a node in, whether it runs already or not. */
    void admit(JoinRequest node);

    /** Takes a node out, dead or alive; leadership goes to another one first. */
    void remove(String id);

    /**
     * Asks every member that runs what the node is to it.
     *
     * @param suffrage that it should have; empty if nobody should list it
     * @return who says otherwise
     */
    List<String> disagreeingMembers(String id, Optional<String> suffrage);
}
