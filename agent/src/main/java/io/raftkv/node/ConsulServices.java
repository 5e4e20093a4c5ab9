package io.raftkv.node;

import io.raftkv.node.cluster.ConsulFeatureGate;
import io.raftkv.node.expiry.SessionService;
import io.raftkv.statemachine.ConsulRecord;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The node's services behind the Consul API. They also serve on a drained node, because Consul clients know only one
 * address.
 *
 * @param settings supplies the record that this node has applied, if the API is enabled
 */
public record ConsulServices(
        Supplier<Optional<ConsulRecord>> settings,
        ConsulFeatureGate feature,
        KvService keys,
        TransactionService transactions,
        SessionService sessions) {}
