package io.raftkv.config;

import java.util.List;
import java.util.Optional;

/**
 * The agent's resolved and validated configuration. {@code agent/docs/configuration.md} lists the keys and defaults.
 */
public record AgentConfig(
        ServerConfig server,
        StorageConfig storage,
        WalConfig wal,
        CacheConfig cache,
        RaftConfig raft,
        AuthConfig auth,
        TlsConfig tls,
        LimitsConfig limits,
        WatchConfig watch,
        LoggingConfig log,
        AuditConfig audit,
        Optional<EtcdConfig> etcd,
        LoopbackPorts loopback) {
    /** Returns whether other members would look for this node at an address on which it does not listen. */
    public boolean isUnreachableForPeers() {
        return raft.enabled()
                && (loopback.contains(ConfigKeys.HTTP_ADDR) || loopback.contains(ConfigKeys.RAFT_ADDR))
                && !List.of("localhost", LoopbackPorts.LOOPBACK).contains(AddressResolver.hostOf(raft.advertiseAddr()));
    }

    /** Returns whether the node requires authentication, and TLS on both ports. */
    public boolean isSecured() {
        return !tls.acceptsPlaintext() && !raft.tls().acceptsPlaintext() && auth.enabled() && !auth.anonymousAdmin();
    }
}
