package io.raftkv.config;

import io.raftkv.tls.PeerName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The {@code raft} section of the agent's configuration.
 *
 * @param raftAddr the listen address
 * @param advertiseAddr the {@code host:port} that identifies this node to other members; compared without DNS
 *     resolution
 * @param joinAddr the base URLs to send join requests to, including the other initial members
 * @param peerName the name that every member's certificate must contain
 */
public record RaftConfig(
        boolean enabled,
        String nodeId,
        ListenAddress raftAddr,
        String advertiseAddr,
        List<String> joinAddr,
        InitialMembers initialMembers,
        boolean bootstrap,
        long snapshotBandwidthBytes,
        Duration electionTimeout,
        TlsConfig tls,
        Optional<PeerName> peerName) {
    public RaftConfig {
        joinAddr = List.copyOf(joinAddr);
    }
}
