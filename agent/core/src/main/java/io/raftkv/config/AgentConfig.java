package io.raftkv.config;

/** Everything that can be set, resolved and checked. {@code agent/docs/configuration.md} lists keys and defaults. */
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
        AuditConfig audit) {

    /** Whether it takes only TLS on both ports, and wants credentials. */
    public boolean isSecured() {
        return !tls.acceptsPlaintext() && !raft.tls().acceptsPlaintext() && auth.enabled() && !auth.anonymousAdmin();
    }
}
