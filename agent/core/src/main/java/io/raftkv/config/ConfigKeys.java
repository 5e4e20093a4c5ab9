package io.raftkv.config;

import static io.raftkv.config.ValueParsers.count;
import static io.raftkv.config.ValueParsers.duration;
import static io.raftkv.config.ValueParsers.number;
import static io.raftkv.config.ValueParsers.oneOf;
import static io.raftkv.config.ValueParsers.secret;
import static io.raftkv.config.ValueParsers.size;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Defines all configuration keys. Parsing, defaults, spelling suggestions and the documentation are derived from this
 * table.
 */
final class ConfigKeys {
    private static final List<ConfigKey<?>> ALL = new ArrayList<>();

    private static final long KIB = 1L << 10;
    private static final long MIB = 1L << 20;
    private static final long TIB = 1L << 40;
    private static final int JWT_SECRET_BYTES_MIN = 32;
    private static final int CLUSTER_TOKEN_BYTES_MIN = 16;
    private static final Duration DAY = Duration.ofDays(1);
    private static final Duration YEAR = Duration.ofDays(365);

    static final ConfigKey<ListenAddress> HTTP_ADDR = key(
            "server.http_addr",
            ":8080",
            ValueParsers::listenAddress,
            "listen address of the HTTP API; without a host, [loopback unless the port authenticates](security.md#defaults)");
    static final ConfigKey<String> ADVERTISE_HTTP = derived(
            "server.advertise_http",
            "from `http_addr` and `raft.advertise_addr`",
            text -> text,
            "URL at which other nodes and clients reach this node");

    static final ConfigKey<String> NAMES = derived(
            "server.names",
            "`auto` on loopback without authentication, and otherwise any",
            text -> text,
            "host names that clients may use to reach this node; see [allowed host names](#allowed-host-names)");

    static final ConfigKey<Duration> IDLE_TIMEOUT = key(
            "server.idle_timeout",
            "75s",
            duration(Duration.ofSeconds(1), Duration.ofHours(1)),
            "time after which an idle HTTP connection is closed; set it higher than your load balancer's"
                    + " idle timeout");

    static final ConfigKey<Path> DATA_DIR = key(
            "storage.data_dir",
            "/var/lib/raftkv",
            ValueParsers::path,
            "directory for all data; only one agent can use it at a time");
    static final ConfigKey<Long> SNAPSHOT_EVERY = key(
            "storage.snapshot_every",
            "10000",
            count(1, Long.MAX_VALUE),
            "number of writes between automatic snapshots; 256MiB of new WAL or a million writes trigger one at once");
    static final ConfigKey<Duration> SNAPSHOT_MIN_INTERVAL = key(
            "storage.snapshot_min_interval",
            "30s",
            duration(Duration.ZERO, DAY),
            "minimum time between snapshots that `storage.snapshot_every` triggers");
    static final ConfigKey<Integer> SNAPSHOTS_KEEP = key(
            "storage.snapshots_keep",
            "3",
            number(1, 1000),
            "number of snapshots to retain; older snapshots are deleted");
    static final ConfigKey<Long> RESERVE = key(
            "storage.reserve",
            "512MiB",
            size(0, TIB),
            "free disk space below which writes are rejected with 507; reads and deletes still work");

    static final ConfigKey<Boolean> BATCH_ENABLED = key(
            "wal.batch_enabled",
            "true",
            ValueParsers::bool,
            "sync concurrent writes to disk together, as one [group commit](#group-commit)");
    static final ConfigKey<Integer> BATCH_SIZE =
            key("wal.batch_size", "100", number(1, 100_000), "maximum number of writes in one group commit");
    static final ConfigKey<Duration> BATCH_WAIT_TIME = key(
            "wal.batch_wait_time",
            "10ms",
            duration(Duration.ZERO, Duration.ofSeconds(1)),
            "maximum time that a group commit waits to collect more writes");
    static final ConfigKey<Long> BATCH_BYTES =
            key("wal.batch_bytes", "1048576", size(KIB, 64 * MIB), "maximum number of bytes in one group commit");
    static final ConfigKey<Long> SEGMENT_SIZE =
            key("wal.segment_size", "64MiB", size(64 * KIB, 1024 * MIB), "size of a WAL segment (`*.wal` file)");
    static final ConfigKey<Boolean> COMPACTION_ENABLED =
            key("wal.compaction_enabled", "true", ValueParsers::bool, "delete WAL segments that a snapshot covers");
    static final ConfigKey<Long> COMPACTION_MARGIN = key(
            "wal.compaction_margin",
            "100",
            count(0, Long.MAX_VALUE),
            "number of log entries before the newest snapshot that [WAL compaction](#wal-retention) keeps");
    static final ConfigKey<Long> BACKUP_MAX_SIZE = key(
            "wal.backup_max_size",
            "1GiB",
            size(0, TIB),
            "maximum size of the WAL that is [kept for incremental backups](#wal-retention)");
    static final ConfigKey<Duration> BACKUP_MAX_AGE = key(
            "wal.backup_max_age",
            "72h",
            duration(Duration.ZERO, Duration.ofDays(365)),
            "maximum age of the WAL that is kept for incremental backups");

    static final ConfigKey<Boolean> CACHE_ENABLED =
            key("cache.enabled", "true", ValueParsers::bool, "cache values in memory after they are read");
    static final ConfigKey<Long> CACHE_MAX_SIZE = key(
            "cache.max_size",
            "10000",
            count(1, Integer.MAX_VALUE),
            "maximum number of entries; `cache.max_bytes` applies too");
    static final ConfigKey<Duration> CACHE_TTL = key(
            "cache.ttl",
            "0",
            duration(Duration.ZERO, YEAR),
            "how long an entry stays in the cache; 0 keeps it until it is evicted for space");
    static final ConfigKey<Long> CACHE_MAX_BYTES =
            key("cache.max_bytes", "64MiB", size(0, TIB), "maximum size of all keys and values in the cache");

    static final ConfigKey<Boolean> RAFT_ENABLED = key(
            "raft.enabled",
            "false",
            ValueParsers::bool,
            "enable replication; if false, the node runs standalone and opens no Raft port");
    static final ConfigKey<String> NODE_ID = derived(
            "raft.node_id",
            "host name",
            ValueParsers::nodeId,
            "this node's ID; must be unique in the cluster and must never change");
    static final ConfigKey<ListenAddress> RAFT_ADDR = key(
            "raft.raft_addr",
            ":7000",
            ValueParsers::listenAddress,
            "listen address for Raft traffic; without a host, loopback unless the port requires TLS");
    static final ConfigKey<ListenAddress> ADVERTISE_ADDR = derived(
            "raft.advertise_addr",
            "`raft_addr` as written, or `<host name>:7000`",
            ValueParsers::listenAddress,
            "`host:port` that identifies this node to other members; addresses are compared as text,"
                    + " without DNS resolution");
    static final ConfigKey<String> JOIN_ADDR = derived(
            "raft.join_addr",
            "none",
            text -> text,
            "member or list of members to join through, each as a `/cluster/join` URL, base URL or"
                    + " host:port; the node skips its own address");
    static final ConfigKey<String> INITIAL_MEMBERS = derived(
            "raft.initial_members",
            "none",
            text -> text,
            "HTTP addresses of the initial members, in the same order on all nodes; empty nodes [wait for"
                    + " initialization](start-rules.md#initial-members)");
    static final ConfigKey<Boolean> BOOTSTRAP = key(
            "raft.bootstrap",
            "false",
            ValueParsers::bool,
            "bootstrap a new cluster if the data directory has no `raft/`; set it on exactly one node");
    static final ConfigKey<Long> SNAPSHOT_BANDWIDTH = key(
            "raft.snapshot_bandwidth",
            "0",
            size(0, TIB),
            "bytes per second for sending snapshots to members; 0 means unlimited");
    /** A default of 500 ms causes too many leader changes on an overloaded machine. */
    static final ConfigKey<Duration> ELECTION_TIMEOUT = key(
            "raft.election_timeout",
            "1000ms",
            duration(Duration.ofMillis(100), Duration.ofMinutes(1)),
            "how long a follower waits for an unresponsive leader before it starts an election; see"
                    + " [election timeout](#election-timeout)");

    static final ConfigKey<Boolean> RAFT_TLS_ENABLED =
            key("raft.tls.enabled", "false", ValueParsers::bool, "mutual TLS between members");
    static final ConfigKey<Path> RAFT_TLS_CERTIFICATE = derived(
            "raft.tls.certificate",
            "none",
            ValueParsers::path,
            "PEM file: this node's certificate and its intermediates, in any order");
    static final ConfigKey<Path> RAFT_TLS_KEY =
            derived("raft.tls.key", "none", ValueParsers::path, "PEM file: private key, not encrypted");
    static final ConfigKey<Path> RAFT_TLS_CA = derived(
            "raft.tls.ca",
            "none",
            ValueParsers::path,
            "PEM file: the CAs that sign [member certificates](#member-certificates), and no other"
                    + " certificates unless `raft.tls.peer_name` is set");
    static final ConfigKey<String> RAFT_TLS_PEER_NAME = derived(
            "raft.tls.peer_name",
            "none",
            ValueParsers::dnsName,
            "DNS name that identifies a certificate as a [member certificate](#member-certificates)");
    static final ConfigKey<Boolean> RAFT_TLS_CLIENT_AUTH = key(
            "raft.tls.client_auth",
            "true",
            ValueParsers::bool,
            "members must present a certificate; cannot be disabled");
    static final ConfigKey<String> RAFT_TLS_PLAIN = key(
            "raft.tls.plain",
            "refused",
            oneOf("refused", "accepted", "used"),
            "plaintext Raft connections during an access migration: `refused`, `accepted` (incoming"
                    + " only), or `used` (incoming and outgoing)");

    static final ConfigKey<Boolean> AUTH_ENABLED =
            key("auth.enabled", "false", ValueParsers::bool, "require a token on every route that is not public");
    static final ConfigKey<String> AUTH_ANONYMOUS = key(
            "auth.anonymous",
            "none",
            oneOf("none", "admin"),
            "role of a request without valid credentials: `none`, or `admin` during an access migration");
    static final ConfigKey<Secret> JWT_SECRET = derived(
            "auth.jwt_secret",
            "none",
            secret(JWT_SECRET_BYTES_MIN),
            "HS256 secret, at least 32 bytes; prefer setting it through `RAFTKV_JWT_SECRET` or"
                    + " `RAFTKV_JWT_SECRET_FILE`");
    static final ConfigKey<Secret> JWT_SECRET_ALSO = derived(
            "auth.jwt_secret_also",
            "none",
            secret(JWT_SECRET_BYTES_MIN),
            "second secret that verifies JWTs during a rotation but never signs them; prefer setting it"
                    + " through `RAFTKV_JWT_SECRET_ALSO`");
    static final ConfigKey<String> JWT_AUDIENCE = derived(
            "auth.jwt_audience",
            "none",
            text -> text,
            "value that a JWT's `aud` claim must contain; if unset, the claim is ignored");
    static final ConfigKey<Secret> CLUSTER_TOKEN = derived(
            "auth.cluster_token",
            "from the JWT secret, if there is one",
            secret(CLUSTER_TOKEN_BYTES_MIN),
            "token that nodes use to join and to authenticate to each other; at least 16 bytes, and the"
                    + " same on all nodes");
    static final ConfigKey<Secret> CLUSTER_TOKEN_ALSO = derived(
            "auth.cluster_token_also",
            "from the second JWT secret, if there is one",
            secret(CLUSTER_TOKEN_BYTES_MIN),
            "second cluster token that this node accepts during a rotation but never sends");
    static final ConfigKey<Boolean> PUBLIC_STATS =
            key("auth.public_stats", "true", ValueParsers::bool, "serve `/stats` without authentication");

    static final ConfigKey<Boolean> PUBLIC_METRICS =
            key("auth.public_metrics", "true", ValueParsers::bool, "serve `/metrics` without authentication");

    static final ConfigKey<Boolean> TLS_ENABLED =
            key("tls.enabled", "false", ValueParsers::bool, "HTTPS instead of HTTP, TLS 1.2 or later");
    static final ConfigKey<Path> TLS_CERTIFICATE = derived(
            "tls.certificate",
            "none",
            ValueParsers::path,
            "PEM file: this node's certificate and its intermediates, in any order");
    static final ConfigKey<Path> TLS_KEY =
            derived("tls.key", "none", ValueParsers::path, "PEM file: private key, not encrypted");
    static final ConfigKey<Path> TLS_CA = derived(
            "tls.ca",
            "none",
            ValueParsers::path,
            "PEM file: CAs that this node trusts, for other nodes and for clients");
    static final ConfigKey<Boolean> TLS_CLIENT_AUTH = key(
            "tls.client_auth", "false", ValueParsers::bool, "clients must present a certificate signed by `tls.ca`");
    static final ConfigKey<String> TLS_PLAIN = key(
            "tls.plain",
            "refused",
            oneOf("refused", "accepted", "used"),
            "plaintext HTTP requests during an access migration: `refused`, `accepted` (incoming only),"
                    + " or `used` (incoming and outgoing)");

    static final ConfigKey<ListenAddress> ETCD_ADDR = derived(
            "etcd.addr",
            "none",
            ValueParsers::listenAddress,
            "listen address of the [etcd API](etcd-api.md), such as `:2379`; the port uses the `tls` settings");
    static final ConfigKey<String> ETCD_ADVERTISE_URL = derived(
            "etcd.advertise_url",
            "from `etcd.addr` and `server.advertise_http`",
            text -> text,
            "URL at which etcd clients reach this node");
    static final ConfigKey<Path> ETCD_CLIENT_CA = derived(
            "etcd.client_ca",
            "none",
            ValueParsers::path,
            "PEM file: CAs that sign the certificates of etcd clients; if set, every etcd client needs a certificate");

    static final ConfigKey<Long> MAX_REQUEST_SIZE = key(
            "limits.max_request_size",
            "1MiB",
            size(KIB, 64 * MIB),
            "maximum size of a request body; larger bodies are rejected with 413");
    static final ConfigKey<Long> MAX_KEY_SIZE = key(
            "limits.max_key_size",
            "4KiB",
            size(1, 64 * KIB),
            "maximum size of a key; larger keys are rejected with 413");
    static final ConfigKey<Integer> MAX_CONNECTIONS = key(
            "limits.max_connections",
            "1024",
            number(1, 1_000_000),
            "maximum number of HTTP connections; see [connection limit](#connection-limit)");
    static final ConfigKey<Duration> REQUEST_TIMEOUT = key(
            "limits.request_timeout",
            "10s",
            duration(Duration.ofMillis(100), Duration.ofHours(1)),
            "time after which an unfinished request returns a timeout error; see the [exceptions](#request-timeouts)");
    static final ConfigKey<Integer> RATE_LIMIT = key(
            "limits.rate_limit",
            "0",
            number(0, Integer.MAX_VALUE),
            "requests per second for each client address; 0 means unlimited");
    static final ConfigKey<String> MEMORY = key(
            "limits.memory",
            "auto",
            text -> text,
            "total memory for the heap, block cache, memtables and read cache; `auto` is half of the"
                    + " available memory, up to 2GiB");

    static final ConfigKey<Integer> WATCH_MAX_STREAMS = derived(
            "watch.max_streams",
            "up to 10000, depending on the heap and the open-file limit",
            number(1, 1_000_000),
            "maximum combined number of open watches and pending requests with the `wait` parameter;"
                    + " see [watch limits](#watch-limits)");
    static final ConfigKey<Long> WATCH_HISTORY = key(
            "watch.history",
            "16MiB",
            size(0, 1024 * MIB),
            "size of the watch buffer, which holds recent changes so that watches can resume; see"
                    + " [watch limits](#watch-limits)");

    static final ConfigKey<String> LOG_LEVEL = key(
            "log.level",
            "info",
            oneOf("trace", "debug", "info", "warn", "error"),
            "trace, debug, info, warn or error; can be changed while the agent runs");
    static final ConfigKey<String> LOG_FORMAT = key("log.format", "text", oneOf("text", "json"), "text or json");
    static final ConfigKey<Duration> SLOW_THRESHOLD = key(
            "log.slow_threshold",
            "100ms",
            duration(Duration.ZERO, Duration.ofHours(1)),
            "reads and writes slower than this are logged with a timing breakdown");
    static final ConfigKey<Boolean> LOG_ACCESS = key(
            "log.access",
            "false",
            ValueParsers::bool,
            "log one JSON line per request, without keys, values or secrets");

    static final ConfigKey<Boolean> AUDIT_ENABLED = key(
            "audit.enabled",
            "true",
            ValueParsers::bool,
            "write an audit log, with one JSON line per administrative action");
    static final ConfigKey<Path> AUDIT_DIR = derived(
            "audit.dir",
            "`audit` in `storage.data_dir`",
            ValueParsers::path,
            "audit log directory; place it outside the data directory to keep the log across a restore");
    static final ConfigKey<Long> AUDIT_MAX_SIZE =
            key("audit.max_size", "10MiB", size(64 * KIB, 1024 * MIB), "maximum size of one audit file");
    static final ConfigKey<Integer> AUDIT_KEEP =
            key("audit.keep", "10", number(1, 1000), "number of audit files to retain; the oldest is deleted first");

    /** Keys whose values are sizes in bytes. */
    private static final Set<ConfigKey<?>> SIZES = Set.of(
            RESERVE,
            BATCH_BYTES,
            SEGMENT_SIZE,
            BACKUP_MAX_SIZE,
            CACHE_MAX_BYTES,
            SNAPSHOT_BANDWIDTH,
            MAX_REQUEST_SIZE,
            MAX_KEY_SIZE,
            WATCH_HISTORY,
            AUDIT_MAX_SIZE);

    /** Keys whose values are local paths. */
    static final Set<ConfigKey<Path>> PATHS = Set.of(
            DATA_DIR,
            AUDIT_DIR,
            TLS_CERTIFICATE,
            TLS_KEY,
            TLS_CA,
            RAFT_TLS_CERTIFICATE,
            RAFT_TLS_KEY,
            RAFT_TLS_CA,
            ETCD_CLIENT_CA);

    /** Keys that accept one value or a list. */
    static final Set<String> LISTS = Set.of(JOIN_ADDR.name(), INITIAL_MEMBERS.name(), NAMES.name());

    /** Keys that hold secrets. Every byte is significant, so their values are never trimmed. */
    private static final Set<String> SECRETS =
            Set.of(JWT_SECRET.name(), JWT_SECRET_ALSO.name(), CLUSTER_TOKEN.name(), CLUSTER_TOKEN_ALSO.name());

    /** Keys that normally differ between the nodes of a cluster. */
    private static final Set<ConfigKey<?>> PER_NODE = Set.of(
            HTTP_ADDR,
            ADVERTISE_HTTP,
            ETCD_ADDR,
            ETCD_ADVERTISE_URL,
            DATA_DIR,
            NODE_ID,
            RAFT_ADDR,
            ADVERTISE_ADDR,
            JOIN_ADDR,
            BOOTSTRAP,
            RAFT_TLS_CERTIFICATE,
            RAFT_TLS_KEY,
            TLS_CERTIFICATE,
            TLS_KEY,
            AUDIT_DIR);

    private ConfigKeys() {}

    static boolean isSecret(String name) {
        return SECRETS.contains(name);
    }

    /** Returns all keys in documentation order. */
    static List<ConfigKey<?>> all() {
        return List.copyOf(ALL);
    }

    private static <T> ConfigKey<T> key(String name, String defaultText, ValueParser<T> parser, String meaning) {
        return register(new ConfigKey<>(name, defaultText, '`' + defaultText + '`', parser, meaning));
    }

    /** Registers a key that has no fixed default. */
    private static <T> ConfigKey<T> derived(String name, String shown, ValueParser<T> parser, String meaning) {
        return register(new ConfigKey<>(name, "", shown, parser, meaning));
    }

    private static <T> ConfigKey<T> register(ConfigKey<T> key) {
        ALL.add(key);
        return key;
    }

    /** Returns whether the key's value is a size in bytes, which is displayed with a unit. */
    static boolean isSize(ConfigKey<?> key) {
        return SIZES.contains(key);
    }

    static boolean isSize(String name) {
        return SIZES.stream().anyMatch(key -> key.name().equals(name));
    }

    /** Returns whether the key's value is expected to differ between nodes. */
    static boolean isPerNode(ConfigKey<?> key) {
        return PER_NODE.contains(key);
    }
}
