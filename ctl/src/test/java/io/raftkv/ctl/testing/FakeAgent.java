package io.raftkv.ctl.testing;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.raftkv.api.ApiError;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.HealthProblem;
import io.raftkv.api.Json;
import io.raftkv.api.Quorum;
import io.raftkv.api.access.AuditEntry;
import io.raftkv.api.access.AuditResponse;
import io.raftkv.api.cluster.BackupPositionsResponse;
import io.raftkv.api.cluster.ConsulSettings;
import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.api.cluster.JoinResponse;
import io.raftkv.api.cluster.LeaderResponse;
import io.raftkv.api.cluster.NodeView;
import io.raftkv.api.cluster.NodesResponse;
import io.raftkv.api.cluster.PromoteRequest;
import io.raftkv.api.cluster.PromoteResponse;
import io.raftkv.api.cluster.RemoveRequest;
import io.raftkv.api.cluster.RemoveResponse;
import io.raftkv.api.cluster.RemovedNode;
import io.raftkv.api.cluster.TransferRequest;
import io.raftkv.api.cluster.TransferResponse;
import io.raftkv.api.event.EventLogResponse;
import io.raftkv.api.history.HistoryResolution;
import io.raftkv.api.history.HistoryResponse;
import io.raftkv.api.kv.RevisionsResponse;
import io.raftkv.api.node.CacheStats;
import io.raftkv.api.node.CompactResponse;
import io.raftkv.api.node.ConfigResponse;
import io.raftkv.api.node.DiskStats;
import io.raftkv.api.node.DrainResponse;
import io.raftkv.api.node.HashResponse;
import io.raftkv.api.node.HealthResponse;
import io.raftkv.api.node.NodeStats;
import io.raftkv.api.node.RaftStats;
import io.raftkv.api.node.ReportedSetting;
import io.raftkv.api.node.RequestLimits;
import io.raftkv.api.node.SnapshotResponse;
import io.raftkv.api.node.SnapshotStats;
import io.raftkv.api.node.StatsResponse;
import io.raftkv.api.node.StoreStats;
import io.raftkv.api.node.VersionResponse;
import io.raftkv.api.node.WalStats;
import io.raftkv.command.FormatVersions;
import io.raftkv.it.cluster.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** One agent of a {@link FakeCluster}. */
public final class FakeAgent {
    private final FakeCluster cluster;
    private final String id;
    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Queue<ErrorCode> failures = new ArrayDeque<>();
    private final Queue<String> requests = new ConcurrentLinkedQueue<>();
    private final Map<String, ReportedSetting> settings = new ConcurrentSkipListMap<>();
    private volatile RequestLimits limits = new RequestLimits(4 << 10, 1 << 20);
    private volatile String configFile;
    private volatile String advertised;
    private volatile List<String> reasons = List.of();
    private volatile List<HealthProblem> problems = List.of();
    private volatile NodesResponse frozenMembers;
    private volatile List<AuditEntry> audit = List.of();
    private volatile long applied = 1000;
    private volatile long logged;
    private volatile long snapshotIndex = 1000;
    private volatile long epoch = 1;
    private volatile String otherClusterId;
    private volatile String suffrage = "Voter";
    private volatile boolean dropsConnections;
    private volatile Predicate<String> stalls = request -> false;
    private volatile long diskFreeBytes = 59_000_000_000L;
    private volatile long diskReserveBytes = 536_870_912L;
    private volatile boolean draining;
    private volatile boolean startedAgain;
    private volatile boolean statsDenied;
    private volatile long uptimeSeconds = 3 * 86_400;
    private volatile int inFlight;
    private volatile String bootId = "1048577";
    private volatile String lastAuthorization;
    private final Queue<String> stats = new ConcurrentLinkedQueue<>();
    private final FakeBackups backups = new FakeBackups();
    private final FakeVote vote = new FakeVote();

    FakeAgent(FakeCluster cluster, String id) throws IOException {
        this.cluster = cluster;
        this.id = id;
        // The kernel could give a stopped agent's ephemeral port to another fork, whose agent would respond in its
        // place.
        this.server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next()), 50);
        server.setExecutor(threads);
        server.createContext("/", this::handle);
        server.start();
    }

    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    public void advertise(String url) {
        advertised = url;
    }

    public void stop() {
        vote.loseLeader();
        server.stop(0);
        threads.shutdownNow();
    }

    /**
     * Makes the next requests fail with these errors, in order. Status, lease and backup position requests are exempt.
     */
    public void failNext(ErrorCode... codes) {
        synchronized (failures) {
            failures.addAll(List.of(codes));
        }
    }

    /** Makes the agent read each request and close the connection without responding. */
    public void dropConnections() {
        dropsConnections = true;
    }

    /** Reports problems. A reason that begins with {@code superseded:} or {@code removed:} gets that code. */
    public void degrade(String... newReasons) {
        problems = Stream.of(newReasons).map(FakeAgent::problem).toList();
        reasons = List.of(newReasons);
    }

    private static HealthProblem problem(String reason) {
        String[] parts = reason.split("\\. (Remedy|To let it in again): ", 2);
        String code = Map.of("superseded", HealthProblem.SUPERSEDED, "removed", HealthProblem.REMOVED)
                .getOrDefault(reason.split(":", 2)[0], "OTHER");
        return new HealthProblem(code, parts[0], parts.length > 1 ? parts[1] : null, Map.of());
    }

    /** Reports a {@link HealthProblem} and stops applying membership changes. */
    public void stopReplicating(String code) {
        reasons = List.of(code);
        problems = List.of(new HealthProblem(code, code));
        frozenMembers = nodes();
        vote.refuse();
    }

    /** Behaves like a recently joined voter that restarted without a leader, and so lists no members. */
    public void restartWithoutCommittedMembers() {
        stopReplicating(HealthProblem.NO_LEADER);
        frozenMembers = new NodesResponse(List.of(), 0);
    }

    /** Lists only itself, like a bootstrap node that has restarted from its first snapshot. */
    public void restartFromFirstSnapshot() {
        stopReplicating(HealthProblem.NO_LEADER);
        replaying(0, 1000);
        frozenMembers = new NodesResponse(
                List.of(new NodeView(id, id + ":7000", "Voter", url(), null, null, null, null, null)), 1);
    }

    public FakeVote vote() {
        return vote;
    }

    public void applied(long index) {
        applied = index;
    }

    /** Simulates WAL replay up to {@code index}. The agent is not ready until it has applied {@code last}. */
    public void replaying(long index, long last) {
        applied = index;
        logged = last;
    }

    /** Sets the number of client requests that stay in flight and keep a drain from completing. */
    public void inFlight(int requests) {
        inFlight = requests;
    }

    public boolean isDraining() {
        return draining;
    }

    /** Simulates an older agent whose statistics contain no boot ID. */
    public void withoutBootId() {
        bootId = null;
    }

    /** Queues the responses to the next {@code /metrics} requests. */
    public void measure(String... texts) {
        stats.addAll(List.of(texts));
    }

    /** Makes {@code /stats} reject requests as if the client's token had expired. */
    public void rejectStatsRequests() {
        statsDenied = true;
    }

    public void epoch(long number) {
        epoch = number;
    }

    /** Simulates a restarted agent that has not learned the commit index from a leader, and so lists only itself. */
    public void startedAgain() {
        startedAgain = true;
    }

    void voter() {
        suffrage = "Voter";
    }

    public void clusterId(String id) {
        otherClusterId = id;
    }

    public void nonvoter() {
        suffrage = "Nonvoter";
    }

    /** Returns the method and target of each received request, in order. */
    public List<String> requests() {
        return List.copyOf(requests);
    }

    /** Sets the entries of the agent's audit log, newest first. */
    public void audit(AuditEntry... entries) {
        audit = List.of(entries);
    }

    /**
     * Sets the archive that the agent serves as a backup, and how many bytes it sends before it closes the connection.
     */
    public void backup(byte[] archive, int bytesSent) {
        backups.give(archive, bytesSent);
    }

    /** Makes the agent serve backups of this data directory, up to its applied index. */
    public void backupOf(Path data, long latestSnapshot) {
        backupOf(data, latestSnapshot, DataDirectoryFixture.KEYS);
    }

    /** Like {@link #backupOf(Path, long)}, but the backups report the given number of keys. */
    public void backupOf(Path data, long latestSnapshot, long keys) {
        snapshotIndex = latestSnapshot;
        backups.of(data, latestSnapshot, keys);
    }

    /** Never responds to requests whose path and query contain the text. */
    public void stallAt(String text) {
        stalls = request -> request.contains(text);
    }

    public String lastAuthorization() {
        return lastAuthorization;
    }

    private void handle(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getRawPath();
        requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
        lastAuthorization = exchange.getRequestHeaders().getFirst("Authorization");
        byte[] body = exchange.getRequestBody().readAllBytes();
        if (stalls.test(exchange.getRequestURI().toString())) {
            return;
        }
        if (dropsConnections) {
            exchange.close();
            return;
        }
        exchange.getResponseHeaders()
                .set("X-Raftkv-Cluster", Objects.requireNonNullElse(otherClusterId, cluster.clusterId) + "/" + epoch);
        try {
            ErrorCode failure = nextFailure(path);
            if (failure != null) {
                fail(exchange, failure, "made to fail with " + failure, null);
            } else if (path.startsWith("/keys") || path.startsWith("/batch")) {
                new FakeKeys(cluster).handle(exchange, path, body);
            } else if (path.equals("/metrics") && !stats.isEmpty()) {
                send(exchange, 200, stats.remove().getBytes(StandardCharsets.UTF_8));
            } else if (cluster.records.serves(path)) {
                answer(exchange, 200, cluster.records.respond(exchange, body));
            } else if (cluster.tokens.serves(path)) {
                answer(exchange, 200, cluster.tokens.respond(exchange, body));
            } else if (path.equals("/admin/backup")) {
                backups.send(exchange, applied);
            } else {
                String lease = exchange.getRequestHeaders().getFirst("X-Raftkv-Lease");
                answer(
                        exchange,
                        200,
                        switch (path) {
                            case "/admin/lease" -> cluster.lease.answer(exchange.getRequestMethod(), lease, body);
                            case "/admin/drain", "/admin/undrain" -> drain(path, exchange.getRequestMethod());
                            default -> reply(path, lease, body);
                        });
            }
        } catch (FakeFailure e) {
            answer(
                    exchange,
                    e.code.httpStatus(),
                    new ApiError(e.getMessage(), e.code.name(), "r-1", e.revision, e.details));
        } finally {
            exchange.close();
        }
    }

    private ErrorCode nextFailure(String path) {
        if (List.of(
                        "/health",
                        "/stats",
                        "/cluster/nodes",
                        "/cluster/leader",
                        "/version",
                        "/admin/lease",
                        "/admin/backup/position",
                        "/admin/records",
                        "/ready")
                .contains(path)) {
            return null;
        }
        synchronized (failures) {
            return failures.poll();
        }
    }

    private Object reply(String path, String lease, byte[] body) throws IOException {
        if (path.startsWith("/cluster/") && body.length > 0) {
            cluster.lease.require(lease);
        }
        return switch (path) {
            case "/health" ->
                new HealthResponse(
                        reasons.isEmpty() ? "healthy" : "degraded", id, reasons, vote.of(suffrage), problems);
            case "/stats" -> stats();
            case "/admin/revisions" -> revisions(body);
            case "/admin/consul" -> {
                boolean enabled = cluster.commandFormat >= FormatVersions.CONSUL;
                yield new ConsulSettings(enabled, enabled ? ConsulSettings.DEFAULT_DATACENTER : null);
            }
            case "/version" ->
                new VersionResponse(
                        "1.0.0",
                        "abc",
                        "sofajraft/1.4.1",
                        "17",
                        id,
                        cluster.clusterId,
                        epoch,
                        Map.of("wal", 1, "command", cluster.commandFormat),
                        null,
                        limits);
            case "/cluster/leader" ->
                new LeaderResponse(cluster.leader, state(), cluster.leader + ":7000", null, cluster.term);
            case "/cluster/nodes" -> frozenMembers == null ? nodes() : frozenMembers;
            case "/admin/config" -> configuration();
            case "/cluster/join" -> join(Json.mapper().readValue(body, JoinRequest.class));
            case "/cluster/transfer" -> transfer(Json.mapper().readValue(body, TransferRequest.class));
            case "/cluster/remove" -> remove(Json.mapper().readValue(body, RemoveRequest.class));
            case "/cluster/promote" -> promote(Json.mapper().readValue(body, PromoteRequest.class));
            case "/admin/hash" ->
                new HashResponse(
                        id, applied, cluster.term, applied, DataDirectoryFixture.KEYS, DataDirectoryFixture.HASH);
            case "/admin/history" ->
                HistoryResponse.of(Instant.now(), null, HistoryResolution.HOUR, List.of(), List.of(), 0);
            case "/admin/audit" -> new AuditResponse(id, audit, false, 0);
            case "/ready" ->
                new HealthResponse(
                        draining || applied < logged ? "not ready" : "ready",
                        id,
                        draining ? List.of("drained") : List.of(),
                        null,
                        null);
            case "/admin/compact" -> new CompactResponse(id, 1, 2, 3, null, List.of());
            case "/admin/events" -> new EventLogResponse(List.of(), List.of());
            case "/admin/backup/position" ->
                new BackupPositionsResponse(UUID.fromString(cluster.clusterId), epoch, applied, null, List.of(), null);
            case "/admin/snapshot" ->
                new SnapshotResponse(
                        "/var/lib/raftkv/snapshots/snapshot-" + snapshotIndex,
                        "snapshot created successfully",
                        snapshotIndex,
                        cluster.term,
                        4096,
                        "ab".repeat(32),
                        12);
            default -> throw new FakeFailure(ErrorCode.UNKNOWN_PATH, "no such path", null);
        };
    }

    /** Sets a configuration value, which the agent reports as coming from {@code source}. */
    public void configure(String key, String value, String source, boolean perNode) {
        settings.put(key, new ReportedSetting(key, value, source, source + " of " + id, perNode));
    }

    /** Sets the limits that {@code /version} reports, or {@code null} to behave like version 1.6.0. */
    public void limits(RequestLimits reported) {
        limits = reported;
    }

    public void configFile(String path) {
        configFile = path;
    }

    private ConfigResponse configuration() {
        return new ConfigResponse(id, configFile, List.copyOf(settings.values()), List.of());
    }

    private RevisionsResponse revisions(byte[] settings) {

        if (settings.length > 0) {
            cluster.revisionsEnabled = true;
        }
        return new RevisionsResponse(cluster.revisionsEnabled, cluster.revision, 0L, 0L, 0L, 0L, 0L, false);
    }

    private String state() {
        return id.equals(cluster.leader) ? "Leader" : "Follower";
    }

    private DrainResponse drain(String path, String method) {
        if (method.equals("POST")) {
            draining = path.equals("/admin/drain");
        }
        String status =
                !draining ? DrainResponse.SERVING : inFlight > 0 ? DrainResponse.DRAINING : DrainResponse.DRAINED;
        boolean isolated = reasons.contains(HealthProblem.NO_LEADER);
        return new DrainResponse(id, status, isolated ? "" : cluster.leader, inFlight, 5);
    }

    private NodesResponse nodes() {
        cluster.catchUpByOneStep();
        List<NodeView> views = cluster.members.stream()
                .filter(member -> !startedAgain || member == this)
                .map(member -> new NodeView(
                        member.id,
                        member.id + ":7000",
                        member.suffrage,
                        member.advertised == null ? member.url() : member.advertised,
                        member.id.equals(cluster.leader) ? "leader" : "follower",
                        member.vote.received ? "up" : "down",
                        null,
                        null,
                        "1.0.0"))
                .toList();
        return new NodesResponse(views, views.size(), cluster.removed);
    }

    private TransferResponse transfer(TransferRequest request) {
        cluster.leader = request.nodeId() == null ? cluster.members.get(1).id : request.nodeId();
        cluster.term++;
        return new TransferResponse(cluster.leader, cluster.term, 7);
    }

    /** Adds the node as an empty nonvoter. See {@link FakeCluster#catchUpByOneStep}. */
    private JoinResponse join(JoinRequest request) throws IOException {
        for (FakeAgent member : cluster.members) {
            if (member.id.equals(request.nodeId())) {
                return new JoinResponse(cluster.clusterId, epoch, member.id, member.suffrage, true);
            }
        }
        cluster.join(request);
        return new JoinResponse(cluster.clusterId, epoch, request.nodeId(), "Nonvoter", false);
    }

    private PromoteResponse promote(PromoteRequest request) {
        FakeAgent member = cluster.members.stream()
                .filter(each -> each.id.equals(request.nodeId()))
                .findFirst()
                .orElseThrow(() -> new FakeFailure(ErrorCode.NODE_NOT_FOUND, "no member " + request.nodeId(), null));
        member.voter();
        return new PromoteResponse(member.id, "Voter", "up");
    }

    private RemoveResponse remove(RemoveRequest request) {
        if (!cluster.members.removeIf(member -> member.id.equals(request.nodeId()))) {
            throw new FakeFailure(ErrorCode.NODE_NOT_FOUND, "no member " + request.nodeId(), null);
        }
        cluster.all.stream()
                .filter(agent -> agent.id.equals(request.nodeId()))
                .forEach(agent ->
                        cluster.removed.add(new RemovedNode(agent.id, agent.url(), System.currentTimeMillis())));
        int voters = cluster.members.size();
        return new RemoveResponse(request.nodeId(), voters, new Quorum(voters).faultTolerance(), null);
    }

    public void uptimeSeconds(long seconds) {
        uptimeSeconds = seconds;
    }

    public void diskFreeBytes(long bytes) {
        diskFreeBytes = bytes;
    }

    public void diskReserveBytes(long bytes) {
        diskReserveBytes = bytes;
    }

    private StatsResponse stats() {
        if (statsDenied) {
            throw new FakeFailure(ErrorCode.UNAUTHENTICATED, "the token has expired", null);
        }
        return new StatsResponse(
                new NodeStats(id, "1.0.0", cluster.clusterId, epoch, uptimeSeconds, bootId, draining, false),
                new StoreStats(cluster.data.size(), 0, cluster.revision, "00", 0),
                new CacheStats(true, 0, 10_000, 0, 0, 0, 0, 0),
                new WalStats(1_288_490_189L, 20, 1, applied, 5, 5, 500),
                new RaftStats(
                        state(),
                        cluster.leader,
                        cluster.term,
                        startedAgain ? 0 : applied,
                        startedAgain ? 0 : applied,
                        Math.max(applied, logged),
                        10,
                        3,
                        0,
                        1,
                        List.of()),
                new SnapshotStats(1, 900, 4096, 1_700_000_000_000L),
                new DiskStats(diskFreeBytes, 100_000_000_000L, diskReserveBytes));
    }

    static void answer(HttpExchange exchange, int status, Object value) throws IOException {
        send(exchange, status, Json.mapper().writeValueAsBytes(value));
    }

    private static void send(HttpExchange exchange, int status, byte[] bytes) throws IOException {
        exchange.sendResponseHeaders(status, bytes.length);
        exchange.getResponseBody().write(bytes);
    }

    private static void fail(HttpExchange exchange, ErrorCode code, String message, Long revision) throws IOException {

        answer(exchange, code.httpStatus(), new ApiError(message, code.name(), "r-1", revision, null));
    }

    static final class FakeFailure extends RuntimeException {
        private static final long serialVersionUID = 1L;
        final ErrorCode code;
        final Long revision;
        final transient Map<String, String> details;

        FakeFailure(ErrorCode code, String message, Long revision) {
            this(code, message, revision, null);
        }

        FakeFailure(ErrorCode code, String message, Long revision, Map<String, String> details) {
            super(message);
            this.details = details;
            this.code = code;
            this.revision = revision;
        }
    }
}
