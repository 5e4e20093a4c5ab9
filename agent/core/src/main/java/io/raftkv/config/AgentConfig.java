package io.raftkv.config;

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
        Optional<EtcdConfig> etcd) {

    /** Returns whether the node requires authentication, and TLS on both ports. */
    public boolean isSecured() {
        return !tls.acceptsPlaintext() && !raft.tls().acceptsPlaintext() && auth.enabled() && !auth.anonymousAdmin();
    }
}
