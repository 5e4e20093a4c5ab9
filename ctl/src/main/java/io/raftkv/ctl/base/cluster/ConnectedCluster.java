package io.raftkv.ctl.base.cluster;

import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.HostConnector;
import io.raftkv.ctl.base.output.Output;
import java.time.Duration;

/** A context's cluster together with the connections to its agents and hosts. Services take it instead of its parts. */
public interface ConnectedCluster extends Cluster {
    /** Returns the cluster's client, which carries the held lease, if any. Callers must not cache it across steps. */
    AgentClient client();

    /** Returns whether the client's requests carry a token. */
    boolean hasToken();

    /** Returns the timeout for one request. */
    Duration requestTimeout();

    HostConnector hosts();

    /**
     * Returns a node's inventory entry.
     *
     * @throws io.raftkv.ctl.base.output.CtlException if there is none
     */
    NodeEntry entry(String id);

    Output output();
}
