package io.raftkv.config;

import static io.raftkv.config.ConfigKeys.*;

import io.raftkv.pem.PeerName;
import io.raftkv.pem.PlainConnections;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Everything that can be set, resolved and checked. {@code agent/docs/configuration.md} lists keys and defaults. */
public record AgentConfig(
        Server server,
        Storage storage,
        Wal wal,
        Cache cache,
        Raft raft,
        Auth auth,
        Tls tls,
        Limits limits,
        Watch watch,
        Log log,
        Audit audit) {

    /** Whether it takes only TLS on both ports, and wants credentials. */
    public boolean isClosed() {
        return !tls.takesPlain() && !raft.tls().takesPlain() && auth.enabled() && !auth.anonymousAdmin();
    }

    /**
     * @param advertiseHttp base URL that other nodes and clients use, derived when not set
     * @param names that it answers to, in small letters; empty for any
     */
    public record Server(ListenAddress httpAddr, String advertiseHttp, List<String> names, Duration idleTimeout) {
        public Server {
            names = List.copyOf(names);
        }
    }

    /** A host (empty for all interfaces) and a port. */
    public record ListenAddress(String host, int port) {}

    /** @param reserveBytes with less free space than this, writes are refused */
    public record Storage(
            Path dataDir, long snapshotEvery, Duration snapshotMinInterval, int snapshotsKeep, long reserveBytes) {
        static Storage of(Settings settings, Path dataDir) {
            return new Storage(
                    dataDir,
                    settings.value(SNAPSHOT_EVERY),
                    settings.value(SNAPSHOT_MIN_INTERVAL),
                    settings.value(SNAPSHOTS_KEEP),
                    settings.value(RESERVE));
        }
    }

    public record Wal(
            boolean batchEnabled,
            int batchSize,
            Duration batchWaitTime,
            long batchBytes,
            long segmentSizeBytes,
            boolean compactionEnabled,
            long compactionMargin) {
        static Wal of(Settings settings) {
            return new Wal(
                    settings.value(BATCH_ENABLED),
                    settings.value(BATCH_SIZE),
                    settings.value(BATCH_WAIT_TIME),
                    settings.value(BATCH_BYTES),
                    settings.value(SEGMENT_SIZE),
                    settings.value(COMPACTION_ENABLED),
                    settings.value(COMPACTION_MARGIN));
        }
    }

    /** @param ttl zero for no expiry */
    public record Cache(boolean enabled, long maxSize, Duration ttl, long maxBytes) {
        static Cache of(Settings settings) {
            return new Cache(
                    settings.value(CACHE_ENABLED),
                    settings.value(CACHE_MAX_SIZE),
                    settings.value(CACHE_TTL),
                    settings.value(CACHE_MAX_BYTES));
        }
    }

    /**
     * @param raftAddr where to listen
     * @param advertiseAddr {@code host:port} by which members know this node, never resolved for identity
     * @param joinAddr base URLs to ask for membership; empty when not set
     * @param peerName that the certificate of every member must have
     */
    public record Raft(
            boolean enabled,
            String nodeId,
            ListenAddress raftAddr,
            String advertiseAddr,
            List<String> joinAddr,
            boolean bootstrap,
            long snapshotBandwidthBytes,
            Duration electionTimeout,
            Tls tls,
            Optional<PeerName> peerName) {
        public Raft {
            joinAddr = List.copyOf(joinAddr);
        }
    }

    /**
     * @param anonymousAdmin whether a request without valid credentials is served as an administrator's
     * @param jwtSecrets the one in use, and a second one that is accepted while they are changed
     * @param clusterTokens in the same way
     */
    public record Auth(
            boolean enabled,
            boolean anonymousAdmin,
            List<Secret> jwtSecrets,
            Optional<String> jwtAudience,
            List<Secret> clusterTokens,
            boolean publicStats,
            boolean publicMetrics) {
        public Auth {
            jwtSecrets = List.copyOf(jwtSecrets);
            clusterTokens = List.copyOf(clusterTokens);
        }

        /** The one that this node shows to others. */
        public Optional<Secret> clusterToken() {
            return clusterTokens.stream().findFirst();
        }
    }

    /** @param clientAuth whether a client must present a certificate that the CA signed */
    public record Tls(
            boolean enabled,
            Optional<Path> certificate,
            Optional<Path> key,
            Optional<Path> ca,
            boolean clientAuth,
            PlainConnections plain) {
        /** Whether the port takes connections with and without TLS. */
        public boolean isChangingOver() {
            return enabled && plain != PlainConnections.REFUSED;
        }

        public boolean takesPlain() {
            return !enabled || plain != PlainConnections.REFUSED;
        }

        public boolean callsPlainly() {
            return !enabled || plain == PlainConnections.USED;
        }

        /** Of URLs that name none. */
        public String scheme() {
            return callsPlainly() ? "http" : "https";
        }
    }

    /** @param rateLimitPerSecond requests per second and client address, 0 for none */
    public record Limits(
            long maxRequestSizeBytes,
            int maxKeySizeBytes,
            int maxConnections,
            Duration requestTimeout,
            int rateLimitPerSecond,
            long memoryBytes) {}

    /**
     * @param maxStreams empty for as many as the machine bears
     * @param historyBytes 0 switches watches off
     */
    public record Watch(Optional<Integer> maxStreams, long historyBytes) {
        static Watch of(Settings settings) {
            return new Watch(settings.optional(WATCH_MAX_STREAMS), settings.value(WATCH_HISTORY));
        }
    }

    /** @param access whether to write one line per request */
    public record Log(String level, String format, Duration slowThreshold, boolean access) {
        static Log of(Settings settings) {
            return new Log(
                    settings.value(LOG_LEVEL),
                    settings.value(LOG_FORMAT),
                    settings.value(SLOW_THRESHOLD),
                    settings.value(LOG_ACCESS));
        }
    }

    /**
     * @param dir where the trail lies
     * @param maxSizeBytes a file that would get larger is closed, and a new one is started
     * @param keep files at most, the current one included
     */
    public record Audit(boolean enabled, Path dir, long maxSizeBytes, int keep) {
        static Audit of(Settings settings, Path dataDir) {
            return new Audit(
                    settings.value(AUDIT_ENABLED),
                    settings.optional(AUDIT_DIR)
                            .map(dir -> dir.toAbsolutePath().normalize())
                            .orElse(dataDir.resolve("audit")),
                    settings.value(AUDIT_MAX_SIZE),
                    settings.value(AUDIT_KEEP));
        }
    }

    /** A secret: it prints as stars, so that no log or dump can leak it. */
    public record Secret(String value) {
        @Override
        public String toString() {
            return "***";
        }
    }
}
