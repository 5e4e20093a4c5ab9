package io.raftkv.node.fencing;

import io.raftkv.api.cluster.PeerHello;
import java.util.concurrent.CompletableFuture;

/** Sends a hello to another agent. The future fails if the response is missing or invalid. */
@FunctionalInterface
public interface HelloClient {
    CompletableFuture<PeerHello> hello(String baseUrl, PeerHello localHello);
}
