package io.raftkv.http;

import io.raftkv.auth.Authenticator;
import io.raftkv.config.AgentConfig;
import io.raftkv.config.AuditConfig;
import io.raftkv.config.AuthConfig;
import io.raftkv.config.CacheConfig;
import io.raftkv.config.EffectiveSetting;
import io.raftkv.config.EtcdConfig;
import io.raftkv.config.InitialMembers;
import io.raftkv.config.LimitsConfig;
import io.raftkv.config.ListenAddress;
import io.raftkv.config.LoadedConfig;
import io.raftkv.config.LoggingConfig;
import io.raftkv.config.LoopbackPorts;
import io.raftkv.config.RaftConfig;
import io.raftkv.config.Secret;
import io.raftkv.config.ServerConfig;
import io.raftkv.config.StorageConfig;
import io.raftkv.config.TlsConfig;
import io.raftkv.config.WalConfig;
import io.raftkv.config.WatchConfig;
import io.raftkv.history.HistoryRecorder;
import io.raftkv.history.MetricsSampler;
import io.raftkv.history.ProblemSampler;
import io.raftkv.http.connection.PortCertificateMonitor;
import io.raftkv.http.server.EndpointServices;
import io.raftkv.http.server.HttpServer;
import io.raftkv.it.cluster.DirectoryTree;
import io.raftkv.limit.LimitLog;
import io.raftkv.metrics.Metrics;
import io.raftkv.node.ConsulServices;
import io.raftkv.node.RevisionServices;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.node.expiry.SteppedExpiry;
import io.raftkv.node.watch.WatchHub;
import io.raftkv.node.watch.WatchLimits;
import io.raftkv.tls.PlaintextMode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** A real HTTP server on a free loopback port, backed by fake services. Set its fields before {@link #start}. */
public final class TestServer implements AutoCloseable {
    public final FakeEventLog eventLog = new FakeEventLog();
    UUID clusterId = FakeEventLog.CLUSTER;

    public final FakeKv kv = new FakeKv();
    public final SteppedExpiry sessions = new SteppedExpiry();
    public final FakeTransactions transactions = new FakeTransactions(kv);
    public final FakeCluster cluster = new FakeCluster();
    final FakeLeases leases = new FakeLeases();
    final FakeRecords records = new FakeRecords();
    public final FakeTokens tokens = new FakeTokens();
    public final FakeNode node = new FakeNode();
    public final LimitLog limitLog = kv.limitLog();
    final Metrics metrics = Metrics.create();
    LimitsConfig limits = new LimitsConfig(1 << 20, 4096, 64, Duration.ofSeconds(10), 0, 256 << 20);
    public TlsConfig tls =
            new TlsConfig(false, Optional.empty(), Optional.empty(), Optional.empty(), false, PlaintextMode.REFUSED);
    public LoggingConfig log = new LoggingConfig("info", "text", Duration.ofMillis(100), false);
    public AuditConfig audit = new AuditConfig(true, freshDirectory(), 1 << 20, 3);
    public Authenticator authenticator = Authenticator.disabled(List.of());
    public boolean anonymousAdmin;
    public Optional<String> clusterToken = Optional.empty();
    Optional<String> secondClusterToken = Optional.empty();
    List<EffectiveSetting> settings = List.of();
    List<String> names = List.of();
    /** Whether {@code /stats} and {@code /metrics} are served without credentials. */
    boolean publicStats = true;

    public Duration idleTimeout = Duration.ofSeconds(20);
    /** The node history's directory, or empty to record no history. */
    Optional<Path> history = Optional.empty();

    Optional<EtcdConfig> etcd = Optional.empty();

    int streamsMax = 100;
    /** Empty to disable watches. */
    Optional<WatchLimits> watchLimits = Optional.of(WatchLimits.of(1 << 20, 256 << 20));

    private PortCertificateMonitor certificates;
    private HttpServer server;
    private HistoryRecorder historyRecorder;

    public TestServer start() throws IOException {
        certificates = PortCertificateMonitor.watch(config());
        kv.watches = watchLimits.map(chosen -> new WatchHub(kv, kv.revision, chosen));
        historyRecorder = new HistoryRecorder(history.orElse(audit.dir()), Optional.empty());
        server = HttpServer.start(
                loaded(),
                new EndpointServices(
                        limitLog,
                        kv,
                        sessions.service,
                        new ConsulServices(transactions::settings, null, kv, transactions, sessions.service),
                        new RevisionServices(
                                transactions::revisions,
                                transactions::header,
                                null,
                                () -> true,
                                transactions,
                                sessions.service),
                        cluster,
                        leases,
                        records,
                        new FakeBackupPositions(records),
                        tokens,
                        node,
                        kv.watches,
                        historyRecorder,
                        eventLog),
                authenticator,
                certificates,
                metrics);
        if (history.isPresent()) {
            historyRecorder.recordStart(
                    Instant.now(),
                    new NodeIdentity("node1", null, null, clusterId, 1, null, 0, "1.2.0"),
                    new MetricsSampler(node, cluster, metrics),
                    new ProblemSampler(server::problems, certificates::firstExpiry, List::of),
                    eventLog);
        }
        return this;
    }

    /** Sets the request limits. {@code rate} is in requests per second, and 0 disables rate limiting. */
    public TestServer limits(long bodyBytes, int connections, Duration timeout, int rate) {
        limits = new LimitsConfig(bodyBytes, 4096, connections, timeout, rate, 256 << 20);
        return this;
    }

    public LoadedConfig loaded() {
        return new LoadedConfig(
                config(), List.of(), List.of(), Optional.of(Path.of("/etc/raftkv/config.yaml")), settings);
    }

    private AgentConfig config() {
        ListenAddress any = new ListenAddress("127.0.0.1", 0);
        return new AgentConfig(
                new ServerConfig(any, "http://127.0.0.1:8080", names, idleTimeout),
                new StorageConfig(Path.of("/nowhere"), 10_000, Duration.ofSeconds(30), 3, 0),
                new WalConfig(
                        true, 100, Duration.ofMillis(10), 1 << 20, 64 << 20, true, 100, 1 << 30, Duration.ofHours(72)),
                new CacheConfig(true, 10_000, Duration.ZERO, 64 << 20),
                new RaftConfig(
                        false,
                        "node1",
                        any,
                        "127.0.0.1:7000",
                        List.of(),
                        InitialMembers.NONE,
                        false,
                        0,
                        Duration.ofSeconds(1),
                        tls,
                        Optional.empty()),
                new AuthConfig(
                        authenticator.enabled(),
                        anonymousAdmin,
                        List.of(),
                        Optional.empty(),
                        Stream.concat(clusterToken.stream(), secondClusterToken.stream())
                                .map(Secret::new)
                                .toList(),
                        publicStats,
                        publicStats),
                tls,
                limits,
                new WatchConfig(Optional.of(streamsMax), 1 << 20),
                log,
                audit,
                etcd,
                LoopbackPorts.NONE);
    }

    private static Path freshDirectory() {
        try {
            Path directory = Files.createTempDirectory("raftkv-audit-test");
            Runtime.getRuntime().addShutdownHook(new Thread(() -> DirectoryTree.delete(directory)));
            return directory;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns whether a write has arrived. If there is no leader, that write is now waiting for an election. */
    public boolean hasReceivedWrite() {
        return kv.asked.get() > 0;
    }

    public int port() {
        return server.port();
    }

    public String url() {
        return "http://127.0.0.1:" + port();
    }

    public RawClient client() throws IOException {
        return RawClient.connect(port());
    }

    @Override
    public void close() {
        if (server != null) {
            server.close();
            historyRecorder.recordStop("the test is over", Optional.empty());
            kv.watches.ifPresent(WatchHub::close);
            certificates.close();
        }
    }
}
