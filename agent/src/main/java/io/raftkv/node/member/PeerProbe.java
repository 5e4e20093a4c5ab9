package io.raftkv.node.member;

import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.node.VersionResponse;
import io.raftkv.raft.PeerAddress;
import java.util.Optional;

/**
 * Probes other agents on the leader's behalf. Each call may block for several seconds and returns empty if there is no
 * response.
 */
public interface PeerProbe {
    /** Fetches an agent's version. Sends no credentials, so any URL is safe. */
    Optional<VersionResponse> fetchVersion(String url);

    /** Fetches an agent's hello. Sends the cluster token, so the URL must come from a member record. */
    Optional<PeerHello> fetchHello(String url);

    /** Returns whether a Raft address accepts connections. */
    boolean isListening(PeerAddress address);
}
