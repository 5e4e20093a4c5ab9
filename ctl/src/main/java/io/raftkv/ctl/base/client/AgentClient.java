package io.raftkv.ctl.base.client;

import io.raftkv.api.Json;
import io.raftkv.api.access.AccessResponse;
import io.raftkv.api.access.AuditResponse;
import io.raftkv.api.access.CreateTokenRequest;
import io.raftkv.api.access.RotateTokenRequest;
import io.raftkv.api.access.TokenChangeResponse;
import io.raftkv.api.access.TokensResponse;
import io.raftkv.api.access.WhoAmIResponse;
import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.api.cluster.JoinResponse;
import io.raftkv.api.cluster.LeaderResponse;
import io.raftkv.api.cluster.LeaseRequest;
import io.raftkv.api.cluster.LeaseResponse;
import io.raftkv.api.cluster.NodesResponse;
import io.raftkv.api.cluster.PromoteRequest;
import io.raftkv.api.cluster.PromoteResponse;
import io.raftkv.api.cluster.RemoveRequest;
import io.raftkv.api.cluster.RemoveResponse;
import io.raftkv.api.cluster.TransferRequest;
import io.raftkv.api.cluster.TransferResponse;
import io.raftkv.api.history.HistoryResolution;
import io.raftkv.api.history.HistoryResponse;
import io.raftkv.api.kv.BatchResponse;
import io.raftkv.api.kv.KeysResponse;
import io.raftkv.api.kv.SessionApi;
import io.raftkv.api.kv.SessionResponse;
import io.raftkv.api.kv.SessionsResponse;
import io.raftkv.api.node.CompactResponse;
import io.raftkv.api.node.ConfigResponse;
import io.raftkv.api.node.DrainResponse;
import io.raftkv.api.node.HashResponse;
import io.raftkv.api.node.HealthResponse;
import io.raftkv.api.node.SnapshotResponse;
import io.raftkv.api.node.StatsResponse;
import io.raftkv.api.node.VersionResponse;
import io.raftkv.api.node.WalResponse;
import io.raftkv.backup.BackupStart.Continuation;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.output.CtlException;
import java.io.Closeable;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The agents of one cluster, as typed calls. Every call throws {@link io.raftkv.ctl.base.output.CtlException}: an
 * {@link AgentException} when an agent refused, another one when none answered.
 */
public final class AgentClient implements Closeable {
    /** Who sends a change, and for which operation: for the agents' audit trails. */
    public static final String OPERATOR_HEADER = "X-Raftkv-Operator";

    public static final String OPERATION_HEADER = "X-Raftkv-Operation";

    /** How this program names itself in {@code User-Agent}. */
    public static final String USER_AGENT = "raftkvctl";

    private static final String TOKENS_PATH = "/admin/tokens";
    private static final String LEASE_HEADER = "X-Raftkv-Lease";
    /** If nothing arrives for this long, nothing will. */
    private static final Duration BACKUP_STALL_TIMEOUT = Duration.ofSeconds(60);

    private static final byte[] EMPTY_BODY = new byte[0];
    private static final Map<String, String> JSON = Map.of("Content-Type", "application/json");

    private final List<Endpoint> endpoints;
    private final SocketTransport transport;
    private final TokenSource token;
    private final Optional<String> expectedClusterId;
    private final Duration timeout;
    private final Map<String, String> extraHeaders;
    private final ClusterTagGuard guard;
    private final ClusterTagGuard lockGuard;
    private final RequestSender requestSender;

    private AgentClient(
            List<Endpoint> endpoints,
            SocketTransport transport,
            TokenSource token,
            Optional<String> expectedClusterId,
            Duration timeout,
            Map<String, String> extraHeaders) {
        this.endpoints = endpoints;
        this.transport = transport;
        this.token = token;
        this.expectedClusterId = expectedClusterId;
        this.timeout = timeout;
        this.extraHeaders = Map.copyOf(extraHeaders);
        this.guard = new ClusterTagGuard(expectedClusterId);
        this.lockGuard = ClusterTagGuard.followingEpochs(expectedClusterId);
        this.requestSender = new RequestSender(endpoints, transport, guard, token);
    }

    /** @param timeout for each call, repeats included */
    public static AgentClient of(Context context, Optional<String> token, Duration timeout) {
        return of(context, TokenSource.fixed(token), timeout);
    }

    public static AgentClient of(Context context, TokenSource token, Duration timeout) {
        List<Endpoint> endpoints =
                context.endpoints().stream().map(Endpoint::parse).toList();
        SocketTransport transport = new SocketTransport(new ReloadingTls(context.tls()));
        return new AgentClient(endpoints, transport, token, context.clusterId(), timeout, Map.of());
    }

    /** The same cluster through one agent only. Not a guard between agents: {@link #cluster()} tells who answered. */
    public AgentClient at(String endpoint) {
        return new AgentClient(
                List.of(Endpoint.parse(endpoint)), transport, token, expectedClusterId, timeout, extraHeaders);
    }

    public AgentClient withTimeout(Duration time) {
        return new AgentClient(endpoints, transport, token, expectedClusterId, time, extraHeaders);
    }

    /** The same cluster, every change under a lease: an agent refuses it once the lease is lost. */
    public AgentClient withLease(long number) {
        return withHeader(LEASE_HEADER, Long.toString(number));
    }

    /** The same cluster, every change with this header, as far as a header can say it. */
    public AgentClient withHeader(String name, String text) {
        Map<String, String> merged = new HashMap<>(extraHeaders);
        merged.put(name, text.replaceAll("[^\\x20-\\x7e]", "?"));
        return new AgentClient(endpoints, transport, token, expectedClusterId, timeout, merged);
    }

    public List<Endpoint> endpoints() {
        return endpoints;
    }

    public Duration timeout() {
        return timeout;
    }

    /** Which cluster answered so far. */
    public Optional<ClusterTag> cluster() {
        return guard.seen();
    }

    public NodesResponse nodes() {
        return get("/cluster/nodes", NodesResponse.class);
    }

    public LeaderResponse leader() {
        return get("/cluster/leader", LeaderResponse.class);
    }

    public HealthResponse health() {
        return get("/health", HealthResponse.class);
    }

    /** Whether the agent says that it serves; false also when it does not answer. */
    public boolean isReady() {
        try {
            return "ready".equals(get("/ready", HealthResponse.class).status());
        } catch (CtlException unavailable) {
            return false;
        }
    }

    public StatsResponse stats() {
        return get("/stats", StatsResponse.class);
    }

    /** The state of the agent that answers, at one index. */
    public HashResponse hash() {
        return get("/admin/hash", HashResponse.class);
    }

    /** All figures of the agent that answers, as Prometheus text. */
    public String metrics() {
        return new String(requestSender.send(HttpCall.get("/metrics"), timeout).body(), StandardCharsets.UTF_8);
    }

    public VersionResponse version() {
        return get("/version", VersionResponse.class);
    }

    /** What is in force on the agent that answers. */
    public ConfigResponse config() {
        return get("/admin/config", ConfigResponse.class);
    }

    /** The certificates that the agent uses; versions 1.0 and 1.1 do not know the route. */
    public AccessResponse access() {
        return get("/admin/access", AccessResponse.class);
    }

    public CompactResponse compact() {
        return post("/admin/compact", EMPTY_BODY, CompactResponse.class);
    }

    public SnapshotResponse snapshot() {
        return post("/admin/snapshot", EMPTY_BODY, SnapshotResponse.class);
    }

    /**
     * A backup of the first agent; this client's timeout is for the time until it begins.
     *
     * @param parent the backup to continue; empty for one that stands alone
     */
    public BackupStream backup(BackupTransferOptions terms, Optional<Continuation> parent) {
        String after = parent.map(other -> "&parent=" + other.parent() + "&cluster_id=" + other.clusterId() + "&epoch="
                        + other.epoch() + "&after_index=" + other.last().index() + "&after_term="
                        + other.last().term())
                .orElse("");
        return stream(terms.query() + after);
    }

    /**
     * The same, with as much of the past as that agent still has: its whole log, or the log after its oldest snapshot.
     *
     * @throws AgentException with {@code BAD_REQUEST} from an agent of version 1.0.0, which cannot do this
     */
    public BackupStream backupFromOldest(BackupTransferOptions terms) {
        return stream(terms.query() + "&from=oldest");
    }

    private BackupStream stream(String query) {
        HttpCall call = HttpCall.get("/admin/backup?" + query);
        return new BackupStream(endpoints.get(0), requestSender.stream(call, timeout, BACKUP_STALL_TIMEOUT));
    }

    /** How far the log of the agent that answers reaches. */
    public WalResponse wal() {
        return get("/admin/wal", WalResponse.class);
    }

    public JoinResponse join(JoinRequest request) {
        return post("/cluster/join", Json.bytes(request), JoinResponse.class);
    }

    public RemoveResponse remove(RemoveRequest request) {
        return post("/cluster/remove", Json.bytes(request), RemoveResponse.class);
    }

    public PromoteResponse promote(String nodeId) {
        return post("/cluster/promote", Json.bytes(new PromoteRequest(nodeId)), PromoteResponse.class);
    }

    public TransferResponse transfer(Optional<String> nodeId) {
        byte[] body = Json.bytes(new TransferRequest(nodeId.orElse(null)));
        return post("/cluster/transfer", body, TransferResponse.class);
    }

    /**
     * The newest entries of the audit trail of the agent that answers.
     *
     * @param until exclusive, {@code null} for now
     */
    public AuditResponse audit(Instant since, Instant until, int limit) {
        return get(
                "/admin/audit?limit=" + limit + "&since=" + since + (until == null ? "" : "&until=" + until),
                AuditResponse.class);
    }

    /**
     * What the agent that answers remembers; versions 1.0 and 1.1 do not know the route.
     *
     * @param until exclusive
     */
    public HistoryResponse history(HistoryResolution historyResolution, Instant since, Instant until) {
        return get(
                "/admin/history?step=" + historyResolution + "&since=" + since + "&until=" + until,
                HistoryResponse.class);
    }

    /** What each thread of the agent that answers is doing; versions 1.0 and 1.1 do not know the route. */
    public String threads() {
        return new String(
                requestSender.send(HttpCall.get("/admin/threads"), timeout).body(), StandardCharsets.UTF_8);
    }

    /** Of the one agent that this client asks. Answered when nothing is left to wait for, or after half a minute. */
    public DrainResponse drain() {
        return post("/admin/drain", EMPTY_BODY, DrainResponse.class);
    }

    /** How far a drain of that agent is. */
    public DrainResponse drainStatus() {
        return get("/admin/drain", DrainResponse.class);
    }

    public DrainResponse undrain() {
        return post("/admin/undrain", EMPTY_BODY, DrainResponse.class);
    }

    /** Returns the oldest sessions, without their keys. */
    public SessionsResponse sessions(int limit) {
        return get("/sessions?limit=" + limit, SessionsResponse.class);
    }

    public SessionResponse session(String id) {
        return get("/sessions?session=" + id, SessionResponse.class);
    }

    public WhoAmIResponse whoAmI() {
        return get("/whoami", WhoAmIResponse.class);
    }

    /** As the agent that answers knows them. */
    public TokensResponse tokens(boolean withHashes) {
        return get(TOKENS_PATH + (withHashes ? "?hashes=true" : ""), TokensResponse.class);
    }

    public TokenChangeResponse createToken(CreateTokenRequest request) {
        return post(TOKENS_PATH, Json.bytes(request), TokenChangeResponse.class);
    }

    public TokenChangeResponse rotateToken(RotateTokenRequest request) {
        HttpCall call = new HttpCall("PUT", TOKENS_PATH, withHeader(JSON), Json.bytes(request));
        return requestSender.json(requestSender.send(call, timeout), TokenChangeResponse.class);
    }

    /** @param jwt whether the name is the {@code sub} of JWTs */
    public TokenChangeResponse revokeToken(String name, boolean jwt) {
        String target = TOKENS_PATH + "?name=" + KeyUrlEncoder.encodeQuery(name) + (jwt ? "&jwt=true" : "");
        return requestSender.json(
                requestSender.send(new HttpCall("DELETE", target, withHeader(Map.of()), EMPTY_BODY), timeout),
                TokenChangeResponse.class);
    }

    /** The lease on changes to the cluster, as the agent that answers knows it. */
    public LeaseResponse lease() {
        return get("/admin/lease", LeaseResponse.class);
    }

    /** Fails with LEASE_HELD while another operation holds it. */
    public LeaseResponse acquireLease(LeaseRequest request) {
        return post("/admin/lease", Json.bytes(request), LeaseResponse.class);
    }

    /** Renews the lease that this client is under; fails with LEASE_LOST when it is not in force any more. */
    public LeaseResponse renewLease() {
        return requestSender.json(leaseCall("PUT"), LeaseResponse.class);
    }

    /** Gives the lease back that this client is under. */
    public LeaseResponse releaseLease() {
        return requestSender.json(leaseCall("DELETE"), LeaseResponse.class);
    }

    private HttpReply leaseCall(String method) {
        return requestSender.send(new HttpCall(method, "/admin/lease", withHeader(Map.of()), EMPTY_BODY), timeout);
    }

    private Map<String, String> withHeader(Map<String, String> headers) {
        Map<String, String> merged = new HashMap<>(headers);
        merged.putAll(extraHeaders);
        return merged;
    }

    /** @param stale answer from the agent's own state, also without a leader */
    public StoredEntry read(byte[] key, boolean stale) {
        HttpReply reply = requestSender.send(
                HttpCall.get(KeyUrlEncoder.encodePath(key) + (stale ? "?consistency=stale" : "")), timeout);
        KeyTtl keyTtl = reply.header(SessionApi.SESSION.toLowerCase(Locale.ROOT))
                .<KeyTtl>map(KeyTtl.OfSession::new)
                .or(() -> reply.header(SessionApi.EXPIRES_IN.toLowerCase(Locale.ROOT))
                        .map(seconds -> new KeyTtl.Timed(1000 * Long.parseLong(seconds))))
                .orElse(KeyTtl.PERMANENT);
        return new StoredEntry(reply.body(), revision(reply), keyTtl);
    }

    /** @return the key's new revision */
    public long put(byte[] key, byte[] value, WriteCondition condition) {
        return put(key, value, condition, Optional.empty());
    }

    /** @param ttl after which the key goes away; empty for one that stays */
    public long put(byte[] key, byte[] value, WriteCondition condition, Optional<Duration> ttl) {
        String target = KeyUrlEncoder.encodePath(key)
                + ttl.map(time -> "?ttl=" + KeyTtl.format(time)).orElse("");
        return revision(requestSender.send(new HttpCall("PUT", target, condition.headers(), value), timeout));
    }

    /** Succeeds also when the key is absent, unless a condition says otherwise. */
    public void delete(byte[] key, WriteCondition condition) {
        requestSender.send(
                new HttpCall("DELETE", KeyUrlEncoder.encodePath(key), condition.headers(), EMPTY_BODY), timeout);
    }

    public KeysResponse keys(KeyQuery query) {
        return get(query.target(), KeysResponse.class);
    }

    /** Of the first agent; this client's timeout is for the time until it begins. */
    public WatchStream watch(WatchStreamQuery query) {
        StreamedReply reply = requestSender.stream(HttpCall.get(query.target()), timeout, WatchStream.IDLE_TIMEOUT);
        Optional<String> accepted = token.current();
        return new WatchStream(reply, () -> token.refresh(accepted));
    }

    /** @param json a {@link BatchRequest}, already encoded: who bounds batches by their size has it anyway */
    public BatchResponse batch(byte[] json) {
        return post("/batch", json, BatchResponse.class);
    }

    private <T> T get(String target, Class<T> type) {
        return requestSender.json(requestSender.send(HttpCall.get(target), timeout), type);
    }

    private <T> T post(String target, byte[] body, Class<T> type) {
        HttpCall call = new HttpCall("POST", target, withHeader(body.length == 0 ? Map.of() : JSON), body);
        return requestSender.json(requestSender.send(call, timeout), type);
    }

    private static long revision(HttpReply reply) {
        String tag = reply.header("etag").orElse("").replace("\"", "");
        try {
            return tag.isEmpty() ? 0 : Long.parseLong(tag);
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    @Override
    public void close() {
        transport.close();
    }

    /** To one agent only, of the same cluster as all that answered before. A restore keeps sessions, so the epoch may rise. */
    RequestSender requestsTo(Endpoint endpoint) {
        return new RequestSender(List.of(endpoint), transport, lockGuard, token);
    }
}
