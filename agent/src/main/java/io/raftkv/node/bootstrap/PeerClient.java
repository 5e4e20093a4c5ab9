package io.raftkv.node.bootstrap;

import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.node.VersionResponse;
import java.util.concurrent.CompletableFuture;

/**
 * What a starting node asks other agents, over HTTP. A future fails if nobody answers, or if the answer makes no sense.
 */
public interface PeerClient {
    /** Contacts nobody: for a copy of a node that is only being tested while the real cluster runs. */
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

    /** @param baseUrl of the other agent, without a path */
    CompletableFuture<PeerHello> hello(String baseUrl, PeerHello localHello);

    /** Who answers there. Sends no credentials, so the URL may be anybody's. */
    default CompletableFuture<VersionResponse> version(String baseUrl) {
        return CompletableFuture.failedFuture(new IllegalStateException("no peers are contacted"));
    }

    /** Asks to join. A refusal is a normal answer; the future fails only for errors that may go away by themselves. */
    CompletableFuture<JoinOutcome> join(String baseUrl, JoinRequest request);
}
