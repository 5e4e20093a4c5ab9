package io.raftkv.main;

import io.raftkv.api.cluster.PlacementStep;
import io.raftkv.api.cluster.VoterSwap;
import io.raftkv.api.history.HistoryEvent;
import io.raftkv.api.node.RequestLimits;
import io.raftkv.api.node.VersionResponse;
import io.raftkv.auth.Authenticator;
import io.raftkv.auth.JwtCodec;
import io.raftkv.auth.TokenLookup;
import io.raftkv.config.AgentConfig;
import io.raftkv.config.EtcdConfig;
import io.raftkv.config.LimitsConfig;
import io.raftkv.config.LoadedConfig;
import io.raftkv.config.MemoryBudget;
import io.raftkv.config.Secret;
import io.raftkv.disk.Disk;
import io.raftkv.disk.FsyncFailedException;
import io.raftkv.disk.LocalDisk;
import io.raftkv.history.HistoryRecorder;
import io.raftkv.history.MetricsSampler;
import io.raftkv.history.ProblemSampler;
import io.raftkv.http.connection.JettyTls;
import io.raftkv.http.connection.LazyDefaultClientTls;
import io.raftkv.http.connection.PortCertificateMonitor;
import io.raftkv.http.server.EndpointServices;
import io.raftkv.http.server.HttpServer;
import io.raftkv.http.server.InitEndpoint;
import io.raftkv.http.server.JettySetup;
import io.raftkv.http.server.StartupServer;
import io.raftkv.metrics.Metrics;
import io.raftkv.metrics.SnapshotTrigger;
import io.raftkv.metrics.WalMetrics;
import io.raftkv.node.NodeListener;
import io.raftkv.node.NodeResources;
import io.raftkv.node.RunningNode;
import io.raftkv.node.WalCounters;
import io.raftkv.node.bootstrap.InitService;
import io.raftkv.node.bootstrap.NodeStartup;
import io.raftkv.node.bootstrap.PeerClient;
import io.raftkv.node.bootstrap.PreparedNode;
import io.raftkv.node.bootstrap.StartRefusedException;
import io.raftkv.node.bootstrap.StartupWaitListener;
import io.raftkv.node.bootstrap.StartupWaitState;
import io.raftkv.node.bootstrap.StoredIdentity;
import io.raftkv.node.cluster.BootIdCodec;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.node.cluster.PeerConnectionPolicy;
import io.raftkv.node.member.EpochOrigin;
import io.raftkv.node.member.HttpPeerClient;
import io.raftkv.node.member.PeerConnectionPool;
import io.raftkv.node.revision.HistoryLoss;
import io.raftkv.node.revision.HistoryLossReporter;
import io.raftkv.raft.jraft.JraftEngine;
import io.raftkv.rocks.RebuildableKeySpace;
import io.raftkv.rocks.RocksOptions;
import io.raftkv.wal.WalCorruptException;
import io.raftkv.wal.WalListener;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.eclipse.jetty.client.HttpClient;
import org.eclipse.jetty.client.transport.HttpClientTransportOverHTTP;
import org.eclipse.jetty.io.ClientConnector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires together, starts and stops the agent's components. {@link #start} shows the complete startup sequence. */
record Agent(
        PortCertificateMonitor certificates,
        HttpClient client,
        PreparedNode prepared,
        RunningNode node,
        HttpServer http,
        HistoryRecorder historyRecorder) {
    private static final Logger LOG = LoggerFactory.getLogger(Agent.class);

    /**
     * Starts the agent and returns once it serves requests.
     *
     * @param throwaway whether this is a test copy that must not contact other agents
     * @param onFatalError exits the process
     * @throws StartRefusedException if the startup checks fail
     * @throws IOException if a disk or a port fails
     */
    static Agent start(
            LoadedConfig loaded,
            boolean throwaway,
            BuildInfo build,
            HistoryRecorder historyRecorder,
            Consumer<Throwable> onFatalError)
            throws StartRefusedException, IOException, InterruptedException {
        AgentConfig config = loaded.config();
        Disk disk = new LocalDisk();
        NativeCryptography.installFor(config);
        PortCertificateMonitor certificates = PortCertificateMonitor.watch(config);
        HttpClient client = startClient(certificates.http());
        Optional<String> token = config.auth().clusterToken().map(Secret::value);
        AtomicReference<BooleanSupplier> caughtUp = new AtomicReference<>(() -> false);
        PeerConnectionPolicy calls =
                new PeerConnectionPolicy(config, () -> caughtUp.get().getAsBoolean());
        PeerClient contacts = throwaway ? PeerClient.DISABLED : new HttpPeerClient(client, token, calls);
        WalCounters walCounters = new WalCounters();
        Metrics metrics = Metrics.create();

        PreparedNode prepared = prepared(
                config, certificates, disk, contacts, build, new MetricsWalListener(walCounters, metrics.wal()));
        if (prepared.wal().tornBytes() > 0) {
            metrics.wal().tornTailTruncated();
        }
        Path data = config.storage().dataDir();
        metrics.wal().setLastDiskFailureTime(FailureMarker.ofDisk(data).epochSeconds());
        metrics.raft().setLastHangTime(FailureMarker.hang(data).epochSeconds());
        NodeIdentity self = identity(config, prepared, build);
        RebuildableKeySpace state = state(config, disk, prepared);
        NodeResources parts = new NodeResources(
                config,
                self,
                disk,
                state,
                prepared.snapshots(),
                prepared.wal(),
                walCounters,
                prepared.identity().bootstrapIndex(),
                prepared.initialMembership(),
                prepared.identity().allEvidence(),
                prepared.identityFile(),
                prepared.membersOnDisk(),
                throwaway);

        Instant raftStartTime = Instant.now();
        RunningNode node = RunningNode.start(
                parts,
                options -> JraftEngine.start(
                        options, certificates.raft(), config.raft().tls().plain()),
                contacts,
                new MetricsNodeListener(metrics, historyRecorder),
                version(self, build, config.limits()),
                onFatalError);
        caughtUp.set(node.tokenLookup()::isCaughtUp);
        HttpServer http = HttpServer.start(
                loaded,
                new EndpointServices(
                        node.limitLog(),
                        node.keyValues(),
                        node.sessions(),
                        node.consul(),
                        node.revisions(),
                        node.cluster(),
                        node.leases(),
                        node.records(),
                        node.backupPositions(),
                        node.tokens(),
                        node.nodeService(),
                        node.watches(),
                        historyRecorder,
                        node.eventLog()),
                authenticator(config, node.tokenLookup()),
                certificates,
                metrics);
        historyRecorder.recordStart(
                raftStartTime,
                self,
                new MetricsSampler(node.nodeService(), node.cluster(), metrics),
                new ProblemSampler(http::problems, certificates::firstExpiry, node.backupPositions()::recent),
                node.eventLog());
        LOG.info(
                "agent started node_id={} http_port={} raft_address={} cluster={} epoch={} version={} engine={}",
                self.nodeId(),
                http.port(),
                self.address(),
                self.clusterId(),
                self.epoch(),
                build.version(),
                BuildInfo.ENGINE);
        return new Agent(certificates, client, prepared, node, http, historyRecorder);
    }

    int port() {
        return http.port();
    }

    /**
     * Transfers leadership, lets clients move to other nodes, ends watches, completes in-flight requests, takes a
     * snapshot if worthwhile, and finally closes the log.
     */
    void stop(String reason, Duration timeout) {
        long startNanos = System.nanoTime();
        // The lease is read twice, because it may expire during the shutdown or reach a follower only then.
        Optional<String> operation = node.runningOperation();
        if (node.announceStop()) {
            http.awaitClientsGone();
        }
        // Watches end after the ports have closed, so that their clients reconnect to another node.
        http.stopAccepting();
        node.endWatches();
        http.close();
        historyRecorder.recordStop(reason, operation.or(node::runningOperation));
        node.eventLog().flush();
        node.takeFinalSnapshot(timeout.minusNanos(System.nanoTime() - startNanos));
        node.close();
        certificates.close();
        try {
            client.stop();
            prepared.lock().close();
        } catch (Exception e) {
            LOG.warn("agent stopped, but not everything was closed cleanly error={}", e.toString());
        }
    }

    private static PreparedNode prepared(
            AgentConfig config,
            PortCertificateMonitor certificates,
            Disk disk,
            PeerClient contacts,
            BuildInfo build,
            WalListener walListener)
            throws StartRefusedException, IOException, InterruptedException {
        try (StartupServer port = new StartupServer(config, certificates.http())) {
            return NodeStartup.prepare(config, disk, contacts, build.version(), walListener, new StartupWaitListener() {
                @Override
                public void onWaiting(StartupWaitState state, String reason) throws IOException, InterruptedException {
                    port.reportStatus(
                            state == StartupWaitState.FOUNDING ? "founding" : "joining",
                            reason,
                            state == StartupWaitState.NEEDS_REBUILD);
                }

                @Override
                public void onInitializable(InitService service) {
                    port.serve(new InitEndpoint(service, authenticator(config, TokenLookup.NONE)));
                }
            });
        }
    }

    /** Starts the client for hellos and joins. Like forwarded requests, it uses the {@code tls.*} certificates. */
    static HttpClient startClient(Optional<JettyTls> tls) throws IOException {
        ClientConnector connector = new ClientConnector();
        connector.setSslContextFactory(tls.map(JettyTls::client).orElseGet(LazyDefaultClientTls::new));
        HttpClient client = new HttpClient(new HttpClientTransportOverHTTP(connector));
        client.getHttpClientTransport().setConnectionPoolFactory(PeerConnectionPool::new);
        client.setFollowRedirects(false);
        client.setUserAgentField(null);
        try {
            client.start();
        } catch (Exception e) {
            throw new IOException("cannot start the HTTP client: " + e.getMessage(), e);
        }
        return client;
    }

    private static NodeIdentity identity(AgentConfig config, PreparedNode prepared, BuildInfo build) {
        StoredIdentity identity = prepared.identity();
        return new NodeIdentity(
                identity.nodeId(),
                prepared.self(),
                config.server().advertiseHttp(),
                identity.clusterId(),
                identity.epoch(),
                identity.instanceId(),
                BootIdCodec.of(identity.bootCounter(), new SecureRandom().nextLong()),
                build.version(),
                config.etcd().map(EtcdConfig::advertiseUrl).orElse(null));
    }

    private static RebuildableKeySpace state(AgentConfig config, Disk disk, PreparedNode prepared)
            throws StartRefusedException, IOException {
        MemoryBudget budget = MemoryBudget.of(config, Runtime.getRuntime().maxMemory());
        RocksOptions options = new RocksOptions(budget.blockCacheBytes(), budget.memtableBytes(), true);
        return prepared.openState(disk, config.storage().dataDir().resolve("state"), options);
    }

    private static Authenticator authenticator(AgentConfig config, TokenLookup stored) {
        List<String> clusterTokens = secretValues(config.auth().clusterTokens());
        return config.auth().enabled()
                ? Authenticator.create(jwts(config), clusterTokens, stored, Clock.systemUTC())
                : Authenticator.disabled(clusterTokens);
    }

    static JwtCodec jwts(AgentConfig config) {
        return new JwtCodec(
                secretValues(config.auth().jwtSecrets()), config.auth().jwtAudience(), Clock.systemUTC());
    }

    private static List<String> secretValues(List<Secret> secrets) {
        return secrets.stream().map(Secret::value).toList();
    }

    private static VersionResponse version(NodeIdentity self, BuildInfo build, LimitsConfig limits) {
        long bodyBytesMax = JettySetup.bodyBytesMax(
                limits.maxRequestSizeBytes(), Runtime.getRuntime().maxMemory());
        return new VersionResponse(
                build.version(),
                build.revision(),
                BuildInfo.ENGINE,
                System.getProperty("java.version"),
                self.nodeId(),
                self.clusterId().toString(),
                self.epoch(),
                BuildInfo.FORMATS,
                BuildInfo.OLDEST_READABLE_FORMATS,
                new RequestLimits(limits.maxKeySizeBytes(), bodyBytesMax));
    }

    /** Records the node's background activity as metrics and node history events. */
    static final class MetricsNodeListener implements NodeListener {
        private final Metrics metrics;
        private final HistoryRecorder historyRecorder;
        private final AtomicBoolean snapshotsFailing = new AtomicBoolean();
        private final HistoryLossReporter historyLosses = new HistoryLossReporter(this::recordLoss, System::nanoTime);

        MetricsNodeListener(Metrics metrics, HistoryRecorder historyRecorder) {
            this.metrics = metrics;
            this.historyRecorder = historyRecorder;
        }

        @Override
        public void leadershipChanged(boolean now, long term) {
            historyRecorder.recordEvent(now ? HistoryEvent.LEADER_WON : HistoryEvent.LEADER_LOST, "term", term);
        }

        @Override
        public void epochOpening(EpochOrigin origin, boolean eventsPreserved) {
            historyRecorder.recordEvent(
                    origin.restored() ? HistoryEvent.RESTORED : HistoryEvent.QUORUM_RECOVERED,
                    "new_epoch",
                    origin.epoch(),
                    "state_ms",
                    origin.stampMillis(),
                    "events_preserved",
                    eventsPreserved,
                    "members",
                    String.join(",", origin.members()) + ",");
        }

        @Override
        public void voterSwapped(VoterSwap swap) {
            metrics.raft().voterSwapped();
            historyRecorder.recordEvent(
                    HistoryEvent.VOTER_SWAPPED, "member", swap.voter(), "spare", swap.spare(), "cause", swap.cause());
        }

        @Override
        public void swapCanceled(PlacementStep step) {
            historyRecorder.recordEvent(
                    HistoryEvent.SWAP_CANCELED, "member", step.from(), "spare", step.to(), "cause", step.reason());
        }

        @Override
        public void leadershipReturned(String member, String zone) {
            metrics.raft().leadershipReturned();
            historyRecorder.recordEvent(HistoryEvent.LEADERSHIP_RETURNED, "member", member, "zone", zone);
        }

        @Override
        public void historyLost(HistoryLoss loss) {
            historyLosses.report(loss);
        }

        private void recordLoss(HistoryLoss loss) {
            loss.member()
                    .ifPresentOrElse(
                            member -> historyRecorder.recordEvent(
                                    HistoryEvent.REVISIONS_ERASED, "cause", loss.cause(), "member", member),
                            () -> historyRecorder.recordEvent(HistoryEvent.REVISIONS_ERASED, "cause", loss.cause()));
        }

        @Override
        public void proposed(int commands, long oldestWaitNanos) {
            metrics.wal().proposed(commands, oldestWaitNanos);
        }

        @Override
        public void automaticSnapshotCreated(long durationNanos) {
            metrics.snapshots().created(SnapshotTrigger.AUTO, durationNanos);
            snapshotsFailing.set(false);
        }

        @Override
        public void writeThrottled() {
            metrics.snapshots().writeThrottled();
        }

        @Override
        public void automaticSnapshotFailed() {
            metrics.snapshots().failed(SnapshotTrigger.AUTO);
            if (!snapshotsFailing.getAndSet(true)) {
                historyRecorder.recordEvent(HistoryEvent.SNAPSHOT_FAILED);
            }
        }

        @Override
        public void snapshotScrubbed(long bytes, int problems) {
            metrics.snapshots().scrubbed(bytes, problems);
            if (problems > 0) {
                historyRecorder.recordEvent(HistoryEvent.SNAPSHOT_DAMAGED);
            }
        }

        @Override
        public void replayed(long durationNanos) {
            metrics.wal().replayed(durationNanos);
        }

        @Override
        public void divergenceChanged(boolean now) {
            metrics.raft().diverged(now);
        }

        @Override
        public void snapshotInstalled() {
            metrics.snapshots().installed();
            historyRecorder.recordEvent(HistoryEvent.SNAPSHOT_INSTALLED);
        }
    }

    /** Forwards WAL events to the metrics and the WAL statistics. */
    record MetricsWalListener(WalCounters stats, WalMetrics metrics) implements WalListener {

        @Override
        public void appended(int entries, long bytes, long fsyncNanos) {
            stats.appended(entries, bytes);
            metrics.appended(entries, bytes, fsyncNanos);
        }

        @Override
        public void compacted(long bytes, long nanos) {
            metrics.compacted(bytes, nanos);
        }

        @Override
        public void compactionFailed() {
            metrics.compactionFailed();
        }

        @Override
        public void failed(String operation, Exception cause) {
            metrics.failed(FsyncFailedException.isCauseOf(cause));
        }

        @Override
        public void readFailed(IOException cause) {
            metrics.readFailed(cause instanceof WalCorruptException);
        }
    }
}
