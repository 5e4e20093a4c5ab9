package io.raftkv.config;

import io.raftkv.tls.PeerName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * @param raftAddr where to listen
 * @param advertiseAddr {@code host:port} by which members know this node, never resolved for identity
 * @param joinAddr base URLs to ask for membership; empty when not set
 * @param peerName that the certificate of every member must have
 */
public record RaftConfig(
        boolean enabled,
        String nodeId,
        ListenAddress raftAddr,
        String advertiseAddr,
        List<String> joinAddr,
        boolean bootstrap,
        long snapshotBandwidthBytes,
        Duration electionTimeout,
        TlsConfig tls,
        Optional<PeerName> peerName) {
    public RaftConfig {
        joinAddr = List.copyOf(joinAddr);
    }
}
