package io.raftkv.http.server;

import io.raftkv.api.HealthProblem;
import io.raftkv.api.access.AccessResponse;
import io.raftkv.api.cluster.NodeView;
import io.raftkv.api.node.HealthResponse;
import io.raftkv.api.usage.LimitKind;
import io.raftkv.auth.AuthFailureReason;
import io.raftkv.auth.Authenticator;
import io.raftkv.config.AgentConfig;
import io.raftkv.config.LimitsConfig;
import io.raftkv.config.LoadedConfig;
import io.raftkv.http.ForwardingAuthenticator;
import io.raftkv.http.InFlightRequests;
import io.raftkv.http.JsonErrorHandler;
import io.raftkv.http.Route;
import io.raftkv.http.ServerContext;
import io.raftkv.http.ServerLimits;
import io.raftkv.http.access.AccessControl;
import io.raftkv.http.access.AdmissionControl;
import io.raftkv.http.access.ClientRateLimiter;
import io.raftkv.http.access.ConnectionLimiter;
import io.raftkv.http.access.InsecureClientLog;
import io.raftkv.http.access.OriginCheck;
import io.raftkv.http.connection.JettyTls;
import io.raftkv.http.connection.PortCertificateMonitor;
import io.raftkv.http.consul.ConsulRoutes;
import io.raftkv.http.dispatch.LeaderClient;
import io.raftkv.http.dispatch.LeaderForwarder;
import io.raftkv.http.dispatch.RequestDispatcher;
import io.raftkv.http.dispatch.RouteTable;
import io.raftkv.http.endpoint.AuditEndpoint;
import io.raftkv.http.endpoint.AuthorizingKvService;
import io.raftkv.http.endpoint.BackupEndpoint;
import io.raftkv.http.endpoint.BackupPositionEndpoints;
import io.raftkv.http.endpoint.BatchEndpoint;
import io.raftkv.http.endpoint.BatchGetEndpoint;
import io.raftkv.http.endpoint.ClusterEndpoints;
import io.raftkv.http.endpoint.ConfigEndpoint;
import io.raftkv.http.endpoint.DrainEndpoints;
import io.raftkv.http.endpoint.EventLogEndpoints;
import io.raftkv.http.endpoint.HealthCheckRunner;
import io.raftkv.http.endpoint.HistoryEndpoint;
import io.raftkv.http.endpoint.InstrumentedKvService;
import io.raftkv.http.endpoint.KeyEndpoints;
import io.raftkv.http.endpoint.LeaseEndpoints;
import io.raftkv.http.endpoint.ListEndpoint;
import io.raftkv.http.endpoint.LogLevelEndpoint;
import io.raftkv.http.endpoint.MetricsEndpoint;
import io.raftkv.http.endpoint.NodeEndpoints;
import io.raftkv.http.endpoint.RecordEndpoints;
import io.raftkv.http.endpoint.RevisionAdminEndpoints;
import io.raftkv.http.endpoint.Routes;
import io.raftkv.http.endpoint.SessionEndpoints;
import io.raftkv.http.endpoint.TokenEndpoints;
import io.raftkv.http.endpoint.UsageEndpoint;
import io.raftkv.http.endpoint.WatchEndpoint;
import io.raftkv.http.endpoint.WatchWriteScheduler;
import io.raftkv.http.etcd.EtcdBackend;
import io.raftkv.http.etcd.EtcdRoutes;
import io.raftkv.http.recording.AgentAuditLog;
import io.raftkv.http.recording.RequestRecorder;
import io.raftkv.http.recording.SlowOperationLog;
import io.raftkv.http.recording.WriteFailureDetector;
import io.raftkv.limit.LimitLog;
import io.raftkv.limit.WriterTally;
import io.raftkv.metrics.HttpMetrics;
import io.raftkv.metrics.Metrics;
import io.raftkv.metrics.MetricsCatalog;
import io.raftkv.metrics.StorageMetrics;
import io.raftkv.metrics.WatchMetrics;
import io.raftkv.node.BackupPositionService;
import io.raftkv.node.ConsulServices;
import io.raftkv.node.KvService;
import io.raftkv.node.NodeService;
import io.raftkv.node.RevisionServices;
import io.raftkv.node.cluster.LeaseService;
import io.raftkv.node.cluster.PeerConnectionPolicy;
import io.raftkv.node.cluster.RecordService;
import io.raftkv.node.expiry.SessionService;
import io.raftkv.node.member.ClusterService;
import io.raftkv.node.watch.WatchHub;
import io.raftkv.statemachine.ConsulRecord;
import io.raftkv.util.DaemonThreads;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates and wires the HTTP server's components. Each instance is used once. */
final class HttpServerAssembler {
    private static final Logger LOG = LoggerFactory.getLogger(HttpServerAssembler.class);
    private static final long SWEEP_MILLIS = 100;
    private static final long CONNECTION_CHECK_MILLIS = 500;
    private static final long LEADER_POLL_MILLIS = 1000;
    private static final long STALENESS_PROBE_MILLIS = 500;

    private final AgentConfig config;
    private final ConfigEndpoint configuration;
    private final KvService kv;
    private final SessionService sessions;
    private final ConsulServices consul;
    private final RevisionServices revisions;
    private final Optional<WatchHub> watches;
    private final int streamsMax;
    private final ClusterService cluster;
    private final LeaseService leases;
    private final RecordService records;
    private final BackupPositionService backupPositions;
    private final TokenEndpoints tokens;
    private final NodeService node;
    private final HistoryEndpoint history;
    private final EventLogEndpoints events;
    private final PortCertificateMonitor certificates;
    private final Metrics metrics;
    private final List<AutoCloseable> components = new ArrayList<>();
    private final ScheduledThreadPoolExecutor timer = timer();
    private final InFlightRequests inFlight;
    private final DrainEndpoints drain;
    private final SlowOperationLog slow;
    private final ForwardingAuthenticator mark;
    private final AgentAuditLog audit;
    private final WriteFailureDetector writeFailureDetector;
    private final InsecureClientLog insecureClients;
    private final LimitLog limitLog;
    private final WriterTally writers = new WriterTally(System::nanoTime);

    /** Created after the routes, and before the first request. */
    private RequestDispatcher dispatcher;

    private EtcdRoutes etcdRoutes;
    /** {@code null} without an etcd port. */
    private EtcdPortController etcdPort;

    HttpServerAssembler(
            LoadedConfig loaded, EndpointServices services, PortCertificateMonitor certificates, Metrics metrics) {
        this.config = loaded.config();
        this.configuration = new ConfigEndpoint(loaded);
        this.kv = services.kv();
        this.sessions = services.sessions();
        this.consul = services.consul();
        this.revisions = services.revisions();
        this.watches = services.watches();
        this.streamsMax =
                JettySetup.streamsMax(config.watch(), Runtime.getRuntime().maxMemory());
        this.cluster = services.cluster();
        this.leases = services.leases();
        this.records = services.records();
        this.backupPositions = services.backupPositions();
        this.tokens = new TokenEndpoints(services.tokens());
        this.node = services.node();
        this.history = new HistoryEndpoint(services.historyRecorder());
        this.events = new EventLogEndpoints(services.eventLog());
        this.certificates = certificates;
        this.metrics = metrics;
        this.inFlight = new InFlightRequests(config.limits().requestTimeout());
        this.limitLog = services.limitLog();
        this.drain = new DrainEndpoints(node, cluster, inFlight, timer);
        this.writeFailureDetector =
                new WriteFailureDetector(() -> node.ready().status().equals("ready"));
        this.slow = new SlowOperationLog(config.log().slowThreshold());
        this.mark = ForwardingAuthenticator.of(config.auth().clusterTokens());
        this.insecureClients = new InsecureClientLog(config, System::nanoTime);
        this.audit = config.audit().enabled()
                ? new AgentAuditLog(config.audit(), node.nodeId(), mark, services.eventLog(), metrics, System::nanoTime)
                : null;
    }

    /** Returns the components to close after the server stops, even if startup failed partway. */
    List<AutoCloseable> components() {
        return components;
    }

    InFlightRequests inFlight() {
        return inFlight;
    }

    ServerConnector assemble(Server server, QueuedThreadPool pool, Authenticator authenticator) throws IOException {
        LimitsConfig limits = config.limits();
        long heapBytes = Runtime.getRuntime().maxMemory();
        long bodyBytesMax = JettySetup.bodyBytesMax(limits.maxRequestSizeBytes(), heapBytes);
        if (bodyBytesMax < limits.maxRequestSizeBytes()) {
            LOG.warn(
                    "limits.max_request_size needs more limits.memory, larger requests get 413 bytes={}", bodyBytesMax);
        }
        RouteTable table = new RouteTable(routes(authenticator));
        registerGauges();

        LeaderClient client = LeaderClient.start(
                pool,
                certificates.http().map(JettyTls::client).orElse(null),
                new PeerConnectionPolicy(config, authenticator::isCaughtUp),
                mark,
                limits.requestTimeout(),
                JettySetup.forwardedHeadBytesMax(limits.maxKeySizeBytes()));
        components.add(client);
        LeaderForwarder forwarder = new LeaderForwarder(cluster, client, timer, limits.requestTimeout());
        cluster.onNewLeader(forwarder::wakeWaiters);
        ServerContext context = new ServerContext(
                node,
                pool,
                recorder(table),
                ServerLimits.of(limits.maxConnections(), streamsMax, bodyBytesMax, heapBytes, limitLog),
                forwarder::tryReroute);

        ServerConnector connector = JettySetup.connector(server, config, certificates.http(), 1);
        int etcdSocketsMax = config.etcd().isPresent()
                ? JettySetup.etcdSocketsMax(limits.maxConnections(), streamsMax, heapBytes)
                : 0;
        int socketsMax =
                JettySetup.socketsMax(limits.maxConnections(), watches.isPresent() ? streamsMax : 0, etcdSocketsMax);
        ConnectionLimiter connections = new ConnectionLimiter(
                LimitKind.CONNECTIONS,
                limits.maxConnections(),
                socketsMax,
                inFlight,
                connector.getConnectedEndPoints(),
                limitLog);
        connections.register(metrics);
        connector.addBean(connections);
        connector.addBean(insecureClients);
        server.addConnector(connector);
        server.addBean(new NetworkConnectionLimit(socketsMax, connector));
        AdmissionControl admission = new AdmissionControl(
                inFlight,
                connections,
                new ClientRateLimiter(limits.rateLimitPerSecond(), System::nanoTime),
                mark,
                limitLog);
        AccessControl access = new AccessControl(
                authenticator,
                config.auth().anonymousAdmin(),
                new OriginCheck(config.server().names(), this::memberUrls),
                new ClientRateLimiter(AccessControl.FAILURES_PER_SECOND, System::nanoTime),
                mark);
        dispatcher = new RequestDispatcher(context, table, access, insecureClients, admission, bodyBytesMax);
        server.setHandler(dispatcher);
        if (config.etcd().isPresent()) {
            ConnectionLimiter etcdConnections = EtcdPort.addTo(
                    server,
                    config,
                    certificates.etcd(),
                    etcdRoutes,
                    node,
                    revisions,
                    inFlight,
                    etcdSocketsMax,
                    limitLog,
                    metrics);
            etcdPort = server.getBean(EtcdPortController.class);
            schedulePeriodic(EtcdPortController.CHECK_MILLIS, etcdPort::check);
            schedulePeriodic(CONNECTION_CHECK_MILLIS, etcdConnections::closeExcess);
        }
        server.setErrorHandler(new JsonErrorHandler(context));
        startTimer(connections);
        return connector;
    }

    private Stream<String> memberUrls() {
        Stream<String> members = Stream.of(cluster)
                .flatMap(view -> view.nodes().nodes().stream())
                .map(NodeView::http);
        return Stream.concat(Stream.of(config.server().advertiseHttp()), members)
                .filter(Objects::nonNull);
    }

    private List<Route> routes(Authenticator authenticator) {
        int keySizeBytesMax = config.limits().maxKeySizeBytes();
        StorageMetrics storage = new StorageMetrics(metrics, config.cache().enabled());
        Function<KvService, InstrumentedKvService> instrumented =
                keys -> new InstrumentedKvService(keys, storage, metrics.raft(), metrics.usage(), slow);
        AuthorizingKvService authorizingKv =
                new AuthorizingKvService(instrumented.apply(kv), revisions.transactions(), sessions, watches);
        WatchWriteScheduler writeScheduler = new WatchWriteScheduler();
        WatchMetrics watchMetrics = new WatchMetrics(
                metrics,
                inFlight::parked,
                () -> watches.map(WatchHub::bufferedRevisions).orElse(0L));
        HealthCheckRunner health = new HealthCheckRunner("health", this::health, "degraded");
        components.add(health);
        HealthCheckRunner readiness =
                new HealthCheckRunner("ready", () -> etcdPort == null ? node.ready() : etcdPort.ready(), "not ready");
        components.add(readiness);

        List<Route> routes = new ArrayList<>();
        routes.addAll(Routes.data(
                new KeyEndpoints(authorizingKv, writeScheduler, keySizeBytesMax),
                new ListEndpoint(authorizingKv),
                new BatchEndpoint(authorizingKv, keySizeBytesMax),
                new BatchGetEndpoint(authorizingKv, keySizeBytesMax),
                new WatchEndpoint(authorizingKv, writeScheduler, watchMetrics, keySizeBytesMax)));
        SessionEndpoints sessionEndpoints = new SessionEndpoints(sessions);
        sessionEndpoints.register(metrics);
        routes.addAll(Routes.sessions(sessionEndpoints));
        routes.addAll(new ConsulRoutes(
                        consul,
                        instrumented.apply(consul.keys()),
                        cluster,
                        node,
                        watches,
                        writeScheduler,
                        keySizeBytesMax)
                .list());
        RevisionAdminEndpoints revisionEndpoints = new RevisionAdminEndpoints(revisions);
        revisionEndpoints.register(metrics);
        routes.addAll(Routes.revisions(revisionEndpoints));
        etcdRoutes = new EtcdRoutes(new EtcdBackend(
                revisions,
                instrumented.apply(kv),
                cluster,
                node,
                authenticator,
                watches,
                watchMetrics,
                (stream, response, path, body, onResponse) ->
                        dispatcher.serveMessage(stream, response, path, body, onResponse),
                keySizeBytesMax));
        routes.addAll(etcdRoutes.list());
        routes.addAll(Routes.cluster(new ClusterEndpoints(cluster)));
        routes.addAll(Routes.forwarding(batch -> dispatcher.serveBatch(batch)));
        routes.addAll(Routes.lease(new LeaseEndpoints(leases)));
        routes.addAll(Routes.records(new RecordEndpoints(records)));
        routes.addAll(Routes.backupPositions(new BackupPositionEndpoints(backupPositions, records)));
        routes.addAll(Routes.tokens(tokens));
        routes.addAll(Routes.access(exchange -> exchange.respondJson(200, access())));
        routes.addAll(Routes.usage(new UsageEndpoint(limitLog, writers, revisions.transactions())));
        routes.addAll(Routes.drain(drain));
        BackupEndpoint backup = new BackupEndpoint(node, metrics.backups(), storage);
        components.add(backup);
        routes.addAll(Routes.backup(backup));
        routes.addAll(Routes.audit(new AuditEndpoint(node.nodeId(), audit)));
        routes.addAll(Routes.eventLog(events));
        routes.addAll(Routes.diagnostics(history, NodeEndpoints::threads));
        routes.addAll(Routes.node(
                new NodeEndpoints(node, health, readiness, metrics.snapshots()),
                new LogLevelEndpoint(),
                configuration,
                new MetricsEndpoint(metrics),
                config.auth()));
        return routes;
    }

    private AccessResponse access() {
        return new AccessResponse(
                node.nodeId(), certificates.inUse(), insecureClients.list(), insecureClients.observedMillis());
    }

    /** Returns the node's health, combined with any audit log, write and certificate problems. */
    HealthResponse health() {
        HealthResponse nodeHealth = node.health();
        List<HealthProblem> problems = new ArrayList<>(nodeHealth.problems());
        if (audit != null) {
            audit.problem().ifPresent(problems::add);
        }
        writeFailureDetector.problem().ifPresent(problems::add);
        problems.addAll(certificates.problems());
        if (problems.size() == nodeHealth.problems().size()) {
            return nodeHealth;
        }
        String status = nodeHealth.status().equals("healthy") ? "degraded" : nodeHealth.status();
        return HealthResponse.of(status, nodeHealth.nodeId(), problems, nodeHealth.votes());
    }

    private RequestRecorder recorder(RouteTable table) {
        return new RequestRecorder(
                inFlight,
                slow,
                config.log().access(),
                new HttpMetrics(metrics, inFlight::count, AuthFailureReason.labels()),
                metrics.usage(),
                writers,
                audit,
                writeFailureDetector,
                table.routes());
    }

    private void registerGauges() {
        NodeGauges.register(metrics, node, cluster, !config.cache().ttl().isZero());
        NodeGauges.registerBackupGauges(metrics, backupPositions);
        metrics.gauge(MetricsCatalog.TOKEN_EXPIRY, tokens::earliestExpirySeconds);
        metrics.gauge(
                MetricsCatalog.CONSUL_ENABLED, () -> consul.settings().get().isPresent() ? 1 : 0);
        metrics.gauge(
                MetricsCatalog.CONSUL_TOMBSTONES,
                () -> consul.settings().get().map(ConsulRecord::tombstones).orElse(0L));
        certificates.register(metrics);
    }

    private static ScheduledThreadPoolExecutor timer() {
        ThreadFactory threads = DaemonThreads.factory("http-timer");
        // Tasks submitted after shutdown have no waiters and can be discarded.
        return new ScheduledThreadPoolExecutor(1, threads, new ThreadPoolExecutor.DiscardPolicy());
    }

    private void startTimer(ConnectionLimiter connections) {
        schedulePeriodic(SWEEP_MILLIS, inFlight::sweep);
        schedulePeriodic(
                CONNECTION_CHECK_MILLIS,
                () -> connections.closeStuck(config.limits().requestTimeout()));
        schedulePeriodic(CONNECTION_CHECK_MILLIS, connections::closeExcess);
        schedulePeriodic(WriteFailureDetector.INTERVAL.toMillis(), writeFailureDetector::check);
        schedulePeriodic(LEADER_POLL_MILLIS, new LeaderChangeMonitor(cluster, metrics.raft())::poll);
        schedulePeriodic(STALENESS_PROBE_MILLIS, this::probeStaleness);
        components.add(() -> {
            timer.shutdownNow();
            if (audit != null) {
                audit.close();
            }
        });
    }

    /** Only the Consul API reports staleness, so other clusters skip the probe. */
    private void probeStaleness() {
        if (consul.settings().get().isPresent()) {
            consul.transactions().staleness().probe();
        }
    }

    private void schedulePeriodic(long millis, Runnable task) {
        // An uncaught exception would cancel the periodic task permanently.
        Runnable guarded = () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                LOG.error("http timer task failed", e);
            }
        };
        timer.scheduleWithFixedDelay(guarded, millis, millis, TimeUnit.MILLISECONDS);
    }
}
