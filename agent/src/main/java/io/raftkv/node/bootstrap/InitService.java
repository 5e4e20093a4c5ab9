package io.raftkv.node.bootstrap;

import io.raftkv.api.cluster.InitStatus;
import java.util.concurrent.CompletableFuture;

/** Lets an operator initialize the cluster while a node with {@code raft.initial_members} waits to join. Thread-safe. */
public interface InitService {
    InitStatus status();

    /**
     * Requests a bootstrap. The future completes once the bootstrap is durable, and fails with an {@link io.raftkv.api.ApiException} if it is refused.
     *
     * @param restored whether the operator expects restored data instead of an empty data directory
     */
    CompletableFuture<InitStatus> initialize(boolean restored);
}
