package io.raftkv.ctl.base.client;

import io.raftkv.api.Json;
import io.raftkv.api.access.AccessResponse;
import io.raftkv.api.access.AuditResponse;
import io.raftkv.api.access.CreateTokenRequest;
import io.raftkv.api.access.RotateTokenRequest;
import io.raftkv.api.access.TokenChangeResponse;
import io.raftkv.api.access.TokensResponse;
import io.raftkv.api.access.WhoAmIResponse;
import io.raftkv.api.cluster.ConsulSettings;
import io.raftkv.api.cluster.InitStatus;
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
import io.raftkv.api.event.EventLogResponse;
import io.raftkv.api.history.HistoryResolution;
import io.raftkv.api.history.HistoryResponse;
import io.raftkv.api.kv.BatchGetRequest;
import io.raftkv.api.kv.BatchGetResponse;
import io.raftkv.api.kv.BatchRequest;
import io.raftkv.api.kv.BatchResponse;
import io.raftkv.api.kv.KeyFlags;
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
import io.raftkv.api.usage.UsageResponse;
import io.raftkv.backup.BackupStart.Continuation;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.output.CtlException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A typed HTTP client for the agents of one cluster. Calls throw an {@link AgentException} if an agent returns an
 * error, or another {@link io.raftkv.ctl.base.output.CtlException} if no agent responds.
 */
public final class AgentClient implements Closeable {
    /** The headers that identify a change's operator and operation in the agents' audit logs. */
    public static final String OPERATOR_HEADER = "X-Raftkv-Operator";

    public static final String OPERATION_HEADER = "X-Raftkv-Operation";

    private static final String TOKENS_PATH = "/admin/tokens";
    private static final String LEASE_HEADER = "X-Raftkv-Lease";
    /** A backup transfer fails if no data arrives for this long. */
    private static final Duration BACKUP_STALL_TIMEOUT = Duration.ofSeconds(60);

    private static final byte[] EMPTY_BODY = new byte[0];
    private static final Map<String, String> JSON = Map.of("Content-Type", "application/json");

    private final List<Endpoint> endpoints;
    private final SocketTransport transport;
    private final TokenSource token;
    private final Optional<ExpectedCluster> expected;
    private final Duration timeout;
    private final Map<String, String> extraHeaders;
    private final ClusterTagGuard guard;
    private final ClusterTagGuard lockGuard;
    private final RequestSender requestSender;

    private AgentClient(
            List<Endpoint> endpoints,
            SocketTransport transport,
            TokenSource token,
            Optional<ExpectedCluster> expected,
            Duration timeout,
            Map<String, String> extraHeaders) {
        this.endpoints = endpoints;
        this.transport = transport;
        this.token = token;
        this.expected = expected;
        this.timeout = timeout;
        this.extraHeaders = Map.copyOf(extraHeaders);
        this.guard = new ClusterTagGuard(expected);
        this.lockGuard = ClusterTagGuard.followingEpochs(expected);
        this.requestSender = new RequestSender(endpoints, transport, guard, token);
    }

    /**
     * Creates a client.
     *
     * @param timeout the timeout for each call, including retries
     */
    public static AgentClient of(Context context, Optional<String> token, Duration timeout) {
        return of(context, TokenSource.fixed(token), timeout);
    }

    public static AgentClient of(Context context, TokenSource token, Duration timeout) {
        List<Endpoint> endpoints =
                context.endpoints().stream().map(Endpoint::parse).toList();
        SocketTransport transport = new SocketTransport(new ReloadingTlsConnector(context.tls()));
        Optional<ExpectedCluster> expected = context.clusterId().map(id -> new ExpectedCluster(context.name(), id));
        return new AgentClient(endpoints, transport, token, expected, timeout, Map.of());
    }

    public Optional<ExpectedCluster> expectedCluster() {
        return expected;
    }

    /** Returns a client that also talks to other clusters, for a diagnosis that reports them. */
    public AgentClient forAnyCluster() {
        return new AgentClient(endpoints, transport, token, Optional.empty(), timeout, extraHeaders);
    }

    /**
     * Returns a client for a single agent. It does not compare that agent's cluster with those of other agents; use
     * {@link #cluster()} to see which cluster responded.
     */
    public AgentClient at(String endpoint) {
        return new AgentClient(List.of(Endpoint.parse(endpoint)), transport, token, expected, timeout, extraHeaders);
    }

    /**
     * Returns a client with another timeout. A shorter timeout is extended by the measured latency of a slow link, up to
     * this client's timeout, so that a distant agent is not mistaken for an unresponsive agent.
     */
    public AgentClient withTimeout(Duration time) {
        Duration effective = time.compareTo(timeout) < 0
                ? Collections.min(List.of(time.plus(transport.latencyAllowance()), timeout))
                : time;
        return new AgentClient(endpoints, transport, token, expected, effective, extraHeaders);
    }

    /** Tries these endpoints last, in all clients that share this client's connections. Replaces the previous set. */
    public void deprioritize(Set<String> endpointUrls) {
        transport.deprioritize(endpointUrls);
    }

    /** Makes this client and its copies try each endpoint only once, instead of waiting for a node to become ready. */
    public void failFast(boolean enabled) {
        transport.failFast(enabled);
    }

    /**
     * Returns a client that sends the lease number with every change. Agents reject the change if the lease has been
     * lost.
     */
    public AgentClient withLease(long number) {
        return withHeader(LEASE_HEADER, Long.toString(number));
    }

    /**
     * Returns a client that sends this header with every change. Characters other than printable ASCII are replaced.
     */
    public AgentClient withHeader(String name, String text) {
        Map<String, String> merged = new HashMap<>(extraHeaders);
        merged.put(name, text.replaceAll("[^\\x20-\\x7e]", "?"));
        return new AgentClient(endpoints, transport, token, expected, timeout, merged);
    }

    public List<Endpoint> endpoints() {
        return endpoints;
    }

    boolean hasToken() {
        return token.current().isPresent();
    }

    public Duration timeout() {
        return timeout;
    }

    /** Returns the cluster that has responded so far, if any. */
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

    /** Returns whether the agent reports that it is ready, or false if it does not respond. */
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

    /** Returns the responding agent's state hash and its log index. */
    public HashResponse hash() {
        return get("/admin/hash", HashResponse.class);
    }

    /** Returns the responding agent's metrics in the Prometheus text format. */
    public String metrics() {
        return new String(requestSender.send(HttpCall.get("/metrics"), timeout).body(), StandardCharsets.UTF_8);
    }

    public VersionResponse version() {
        return get("/version", VersionResponse.class);
    }

    /** Returns the responding agent's effective configuration. */
    public ConfigResponse config() {
        return get("/admin/config", ConfigResponse.class);
    }

    /** Returns the agent's certificates and insecure clients. */
    public AccessResponse access() {
        return get("/admin/access", AccessResponse.class);
    }

    /** @param prefixes whether to include the largest key prefixes */
    public UsageResponse usage(boolean prefixes) {
        return get("/admin/usage?prefixes=" + prefixes, UsageResponse.class);
    }

    public CompactResponse compact() {
        return post("/admin/compact", EMPTY_BODY, CompactResponse.class);
    }

    public SnapshotResponse snapshot() {
        return post("/admin/snapshot", EMPTY_BODY, SnapshotResponse.class);
    }

    /**
     * Streams a backup from the first agent. The client's timeout applies only until the stream starts.
     *
     * @param parent the parent of an incremental backup, or empty for a full backup
     */
    public BackupStream backup(BackupRequestOptions terms, Optional<Continuation> parent) {
        String after = parent.map(other -> "&parent=" + other.parent() + "&cluster_id=" + other.clusterId() + "&epoch="
                        + other.epoch() + "&after_index=" + other.last().index() + "&after_term="
                        + other.last().term())
                .orElse("");
        boolean uncompressed = parent.isPresent() && terms.compressLocally();
        return stream(terms.query() + after + (uncompressed ? "&compress=false" : ""), uncompressed);
    }

    /**
     * Streams a backup with all the history that the agent retains: its whole log, or the log after its oldest
     * snapshot.
     */
    public BackupStream backupFromOldest(BackupRequestOptions terms) {
        return stream(terms.query() + "&from=oldest", false);
    }

    private BackupStream stream(String query, boolean compress) {
        HttpCall call = new HttpCall("GET", "/admin/backup?" + query, withHeader(Map.of()), EMPTY_BODY);
        return new BackupStream(endpoints.get(0), requestSender.stream(call, timeout, BACKUP_STALL_TIMEOUT), compress);
    }

    /** Returns the extent of the responding agent's log. */
    public WalResponse wal() {
        return get("/admin/wal", WalResponse.class);
    }

    /** Returns a waiting node's status. A member does not support this route. */
    public InitStatus initStatus() {
        return get(InitStatus.PATH, InitStatus.class);
    }

    /** Asks the first agent to bootstrap, without retries. */
    public InitStatus initialize(boolean restored) {
        String target = InitStatus.PATH + (restored ? InitStatus.RESTORED_QUERY : "");
        return requestSender.json(
                requestSender.sendOnce(new HttpCall("POST", target, withHeader(Map.of()), EMPTY_BODY), timeout),
                InitStatus.class);
    }

    public JoinResponse join(JoinRequest request) {
        return post("/cluster/join", Json.bytes(request), JoinResponse.class);
    }

    public RemoveResponse remove(RemoveRequest request) {
        return post("/cluster/remove", Json.bytes(request), RemoveResponse.class);
    }

    /** @param insteadOf the voter that becomes a spare in exchange, or {@code null} */
    public PromoteResponse promote(String nodeId, String insteadOf) {
        return post("/cluster/promote", Json.bytes(new PromoteRequest(nodeId, insteadOf)), PromoteResponse.class);
    }

    public TransferResponse transfer(Optional<String> nodeId) {
        byte[] body = Json.bytes(new TransferRequest(nodeId.orElse(null)));
        return post("/cluster/transfer", body, TransferResponse.class);
    }

    /**
     * Returns the newest entries in the responding agent's audit log.
     *
     * @param until the exclusive end, or {@code null} for the present
     */
    public AuditResponse audit(Instant since, Instant until, int limit) {
        return get(
                "/admin/audit?limit=" + limit + "&since=" + since + (until == null ? "" : "&until=" + until),
                AuditResponse.class);
    }

    /**
     * Returns the responding agent's node history.
     *
     * @param until the exclusive end
     */
    public HistoryResponse history(HistoryResolution historyResolution, Instant since, Instant until) {
        return get(
                "/admin/history?step=" + historyResolution + "&since=" + since + "&until=" + until,
                HistoryResponse.class);
    }

    /** Returns the responding agent's replica of the event log. */
    public EventLogResponse events(Instant since) {
        return get("/admin/events?since=" + since, EventLogResponse.class);
    }

    /** Returns the responding agent's thread dump. */
    public String threads() {
        return new String(
                requestSender.send(HttpCall.get("/admin/threads"), timeout).body(), StandardCharsets.UTF_8);
    }

    /** Drains this client's single agent. The agent responds when the drain is complete, or after 30 seconds. */
    public DrainResponse drain() {
        return post("/admin/drain", EMPTY_BODY, DrainResponse.class);
    }

    /** Returns the progress of the agent's drain. */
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

    /** Returns whether the Consul API is enabled. Agents without that API do not support this route. */
    public ConsulSettings consulSettings() {
        return get("/admin/consul", ConsulSettings.class);
    }

    /** Enables the Consul API, or renames the datacenter if the API is already enabled. */
    public void enableConsul(String datacenter) {
        change("PUT", "/admin/consul", Json.bytes(new ConsulSettings(true, datacenter)));
    }

    public WhoAmIResponse whoAmI() {
        return get("/whoami", WhoAmIResponse.class);
    }

    /** Returns the tokens from the responding agent's local state. */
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

    /**
     * Revokes a token.
     *
     * @param jwt whether the name is a JWT subject ({@code sub})
     */
    public TokenChangeResponse revokeToken(String name, boolean jwt) {
        String target = TOKENS_PATH + "?name=" + PercentEncoder.encodeQuery(name) + (jwt ? "&jwt=true" : "");
        return requestSender.json(
                requestSender.send(new HttpCall("DELETE", target, withHeader(Map.of()), EMPTY_BODY), timeout),
                TokenChangeResponse.class);
    }

    /** Returns the operation lease from the responding agent's local state. */
    public LeaseResponse lease() {
        return get("/admin/lease", LeaseResponse.class);
    }

    /** Acquires the operation lease. Fails with {@code LEASE_HELD} if another operation holds it. */
    public LeaseResponse acquireLease(LeaseRequest request) {
        return post("/admin/lease", Json.bytes(request), LeaseResponse.class);
    }

    /** Renews this client's lease. Fails with {@code LEASE_LOST} if it is no longer valid. */
    public LeaseResponse renewLease() {
        return requestSender.json(leaseCall("PUT"), LeaseResponse.class);
    }

    /** Releases this client's lease. */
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

    /**
     * Reads a key.
     *
     * @param stale whether to read from the agent's local state, which works without a leader
     */
    public StoredEntry read(byte[] key, boolean stale) {
        return readEntry(PercentEncoder.encodePath(key) + (stale ? "?consistency=stale" : ""));
    }

    /** Reads a key as of a revision in the revision history. */
    public StoredEntry readAt(byte[] key, long revision, boolean stale) {
        return readEntry(
                PercentEncoder.encodePath(key) + "?revision=" + revision + (stale ? "&consistency=stale" : ""));
    }

    private StoredEntry readEntry(String target) {
        HttpReply reply = requestSender.send(HttpCall.get(target), timeout);
        KeyTtl keyTtl = reply.header(SessionApi.SESSION.toLowerCase(Locale.ROOT))
                .<KeyTtl>map(KeyTtl.OfSession::new)
                .or(() ->
                        reply.header(SessionApi.HOLDER.toLowerCase(Locale.ROOT)).map(KeyTtl.Held::new))
                .or(() -> reply.number(SessionApi.EXPIRES_IN.toLowerCase(Locale.ROOT))
                        .map(seconds -> new KeyTtl.Timed(1000 * seconds)))
                .orElse(KeyTtl.PERMANENT);
        long flags = reply.header(KeyFlags.HEADER.toLowerCase(Locale.ROOT))
                .flatMap(KeyFlags::parse)
                .orElse(0L);
        return new StoredEntry(reply.body(), revision(reply), keyTtl, flags);
    }

    /** Reads several keys at one revision. */
    public BatchGetResponse readAll(List<byte[]> keys, boolean stale) {
        List<String> encoded =
                keys.stream().map(Base64.getEncoder()::encodeToString).toList();
        return post(
                BatchGetRequest.PATH + (stale ? "?consistency=stale" : ""),
                Json.bytes(new BatchGetRequest(encoded, "base64")),
                BatchGetResponse.class);
    }

    /** Writes a key and returns its new revision. */
    public long put(byte[] key, byte[] value, WriteCondition condition) {
        return put(key, value, condition, Optional.empty());
    }

    /**
     * Writes a key and returns its new revision.
     *
     * @param ttl the key's TTL, or empty for a permanent key
     */
    public long put(byte[] key, byte[] value, WriteCondition condition, Optional<Duration> ttl) {
        return put(key, value, condition, ttl, 0);
    }

    /** Writes a key with flags and returns its new revision. Flags other than 0 require the Consul API. */
    public long put(byte[] key, byte[] value, WriteCondition condition, Optional<Duration> ttl, long flags) {
        String target = PercentEncoder.encodePath(key)
                + ttl.map(time -> "?ttl=" + KeyTtl.format(time)).orElse("");
        if (flags != 0) {
            target += (ttl.isPresent() ? "&" : "?") + "flags=" + KeyFlags.format(flags);
        }
        return revision(requestSender.send(new HttpCall("PUT", target, condition.headers(), value), timeout));
    }

    /** Deletes a key. Succeeds even if the key is absent, unless the condition requires it to exist. */
    public void delete(byte[] key, WriteCondition condition) {
        requestSender.send(
                new HttpCall("DELETE", PercentEncoder.encodePath(key), condition.headers(), EMPTY_BODY), timeout);
    }

    public KeysResponse keys(KeyQuery query) {
        return get(query.target(), KeysResponse.class);
    }

    /** Opens an export on an agent that has already responded, if possible. Returns empty if that fails. */
    public Optional<ExportStream> export(String prefix) {
        HttpCall call = HttpCall.get("/export?prefix=" + PercentEncoder.encodeQuery(prefix));
        Endpoint endpoint = endpoints.stream()
                .filter(transport::hasIdleConnection)
                .findFirst()
                .orElse(endpoints.get(0));
        try {
            RequestSender sender = new RequestSender(List.of(endpoint), transport, guard, token);
            return Optional.of(new ExportStream(sender.stream(call, timeout, timeout)));
        } catch (CtlException | IOException unavailable) {
            return Optional.empty();
        }
    }

    /** Opens a watch on the first agent. The client's timeout applies only until the stream starts. */
    public WatchStream watch(WatchStreamQuery query) {
        StreamedReply reply = requestSender.stream(HttpCall.get(query.target()), timeout, WatchStream.IDLE_TIMEOUT);
        Optional<String> accepted = token.current();
        return new WatchStream(reply, () -> token.refresh(accepted));
    }

    /**
     * Applies a batch.
     *
     * @param json an encoded {@link io.raftkv.api.kv.BatchRequest}, which callers that limit the batch size
     *     already have
     * @throws AgentException TOO_LARGE if the batch must be split, for the request limit or to keep the revision history
     */
    public BatchResponse batch(byte[] json) {
        Map<String, String> headers = new HashMap<>(JSON);
        headers.put(BatchRequest.KEEP_HISTORY_HEADER, "true");
        return requestSender.json(
                requestSender.send(new HttpCall("POST", "/batch", withHeader(headers), json), timeout),
                BatchResponse.class);
    }

    /** Sends a change with this client's audit and lease headers. A non-empty body is JSON. */
    HttpReply change(String method, String target, byte[] body) {
        return requestSender.send(
                new HttpCall(method, target, withHeader(body.length == 0 ? Map.of() : JSON), body), timeout);
    }

    <T> T get(String target, Class<T> type) {
        return requestSender.json(requestSender.send(HttpCall.get(target), timeout), type);
    }

    private <T> T post(String target, byte[] body, Class<T> type) {
        return requestSender.json(change("POST", target, body), type);
    }

    private static long revision(HttpReply reply) {
        return reply.number("etag").orElse(0L);
    }

    @Override
    public void close() {
        transport.close();
    }

    /**
     * Returns a sender for one agent, which must belong to the same cluster as earlier responses. The epoch may
     * increase, because a restore preserves sessions.
     */
    RequestSender requestsTo(Endpoint endpoint) {
        return new RequestSender(List.of(endpoint), transport, lockGuard, token);
    }
}
