package io.raftkv.node.bootstrap;

import io.raftkv.api.cluster.InitStatus;
import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.event.EventRecords;
import io.raftkv.api.node.VersionResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Sends a starting node's HTTP requests to other agents. A future fails if the response is missing or invalid. */
public interface PeerClient {
    /** A client that contacts no agent, for testing a copy of a node while the real cluster is running. */
    PeerClient DISABLED = new PeerClient() {
        @Override
        public CompletableFuture<PeerHello> hello(String baseUrl, PeerHello localHello) {
            return CompletableFuture.failedFuture(new IllegalStateException("this agent contacts no other agent"));
        }

        @Override
        public CompletableFuture<JoinOutcome> join(String baseUrl, JoinRequest request) {
            return CompletableFuture.failedFuture(new IllegalStateException("this agent contacts no other agent"));
        }
    };

    /** @param baseUrl the other agent's URL, without a path */
    CompletableFuture<PeerHello> hello(String baseUrl, PeerHello localHello);

    /** Fetches the agent's version and identity. Sends no credentials, so any URL is safe. */
    default CompletableFuture<VersionResponse> version(String baseUrl) {
        return CompletableFuture.failedFuture(new IllegalStateException("no peers are contacted"));
    }

    /** Requests to join. A rejection is a normal result; the future fails only for errors that may be transient. */
    CompletableFuture<JoinOutcome> join(String baseUrl, JoinRequest request);

    /** Fetches a waiting node's status, which is empty if the node is already a member. Sends no credentials. */
    default CompletableFuture<Optional<InitStatus>> initStatus(String baseUrl) {
        return CompletableFuture.failedFuture(new IllegalStateException("no peers are contacted"));
    }

    /** Sends records for the event log. The future completes when the leader has committed them. */
    default CompletableFuture<Void> submitEvents(String baseUrl, EventRecords records) {
        return CompletableFuture.failedFuture(new IllegalStateException("no peers are contacted"));
    }
}
