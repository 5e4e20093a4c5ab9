package io.raftkv.node.member;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.HealthProblem;
import io.raftkv.api.SupportedFormats;
import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.api.cluster.JoinResponse;
import io.raftkv.api.cluster.MinimumVersion;
import io.raftkv.api.node.NodeDescription;
import io.raftkv.api.node.VersionResponse;
import io.raftkv.command.Condition;
import io.raftkv.config.AgentConfig;
import io.raftkv.config.LoopbackPorts;
import io.raftkv.node.bootstrap.JoinOutcome;
import io.raftkv.node.bootstrap.ReplaceRemedy;
import io.raftkv.node.cluster.MemberIntent;
import io.raftkv.node.cluster.MemberRecord;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.cluster.MemberRecords;
import io.raftkv.node.cluster.MembershipWriter;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.node.cluster.VersionedRecord;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.PeerAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds a node to the cluster. Writes its member record with the intent to make it a voter and adds it as a nonvoter;
 * the leader promotes it once it has caught up. Requests are idempotent and run on the leader, one at a time.
 */
public final class JoinProcedure {
    private static final Logger LOG = LoggerFactory.getLogger(JoinProcedure.class);
    private static final int DEFAULT_HTTP_PORT = 8080;
    private static final int MAX_TRACKED_REJECTIONS = 100;

    private final NodeIdentity self;
    private final Optional<String> unreachable;
    private final MemberRecordCache directory;
    private final MembershipWriter changes;
    private final PeerProbe probe;
    private final Runnable beforeAdding;
    /** The last rejection reason for each node ID. */
    private final Map<String, String> lastRejections = new ConcurrentHashMap<>();

    /**
     * @param unreachable the result of {@link #unreachable(AgentConfig)}
     * @param beforeAdding runs before replication to a new member starts
     */
    public JoinProcedure(
            NodeIdentity self,
            Optional<String> unreachable,
            MemberRecordCache directory,
            MembershipWriter changes,
            PeerProbe probe,
            Runnable beforeAdding) {
        this.self = self;
        this.unreachable = unreachable;
        this.directory = directory;
        this.changes = changes;
        this.probe = probe;
        this.beforeAdding = beforeAdding;
    }

    /** Returns the reason that a new member could not connect to this node, with its remedy. */
    public static Optional<String> unreachable(AgentConfig config) {
        String id = config.raft().nodeId();
        if (!config.raft().enabled()) {
            return Optional.of(
                    id + " runs standalone and has no Raft port. Set raft.enabled: true and raft.raft_addr on " + id
                            + ", restart it (it keeps its data and starts a new epoch), then join again");
        }
        return Optional.of(config.loopback())
                .filter(any -> config.isUnreachableForPeers())
                .map(LoopbackPorts::explain);
    }

    /** @param fromMember whether the sender has the cluster token */
    public JoinResponse join(JoinRequest request, boolean fromMember) {
        try {
            JoinResponse admitted = admit(request, fromMember);
            lastRejections.remove(request.nodeId());
            return admitted;
        } catch (ApiException e) {
            if (e.code() == ErrorCode.CONFLICT) {
                logRejection(request, e.getMessage());
            }
            throw e;
        }
    }

    /** Logs a rejection only if its reason changed, because an automatic join retries every second. */
    private void logRejection(JoinRequest request, String reason) {
        if (lastRejections.size() >= MAX_TRACKED_REJECTIONS) {
            lastRejections.clear();
        }
        if (!reason.equals(lastRejections.put(request.nodeId(), reason))) {
            LOG.warn(
                    "join request rejected node_id={} address={} reason=\"{}\"",
                    request.nodeId(),
                    request.addr(),
                    reason);
        }
    }

    private JoinResponse admit(JoinRequest request, boolean fromMember) {
        PeerAddress address = validate(request);
        rejectIfUnreachable(request);
        changes.requireLeadership();
        MemberRecords memberRecords = directory.contents();
        rejectDuplicateNodeId(request, memberRecords);
        rejectConflicts(request, memberRecords);
        rejectOldVersion(request);
        String warning =
                memberRecords.members().containsKey(request.nodeId()) ? null : rejectForeignNode(request, address);

        VersionedRecord<MemberRecord> existing = memberRecords.members().get(request.nodeId());
        MemberRecord requested = desiredRecord(request, address, existing);
        MemberRecord desiredRecord = fromMember ? requested : withUnverifiedUrl(requested, existing);
        if (existing == null || !existing.value().equals(desiredRecord)) {
            writeRecord(desiredRecord, existing, memberRecords.tombstones().containsKey(request.nodeId()));
        }
        EngineStatus status = changes.engine().status();
        boolean member = ClusterView.contains(status, address);
        if (!member && desiredRecord.intent() != MemberIntent.PROMOTING) {
            LOG.info("member joining node_id={} address={} as=nonvoter", request.nodeId(), address);
            beforeAdding.run();
            changes.await("adding " + request.nodeId(), changes.engine().addNonvoter(address));
        }
        String suffrage = status.membership().voters().contains(address) ? ClusterView.VOTER : ClusterView.NONVOTER;
        return new JoinResponse(self.clusterId().toString(), self.epoch(), request.nodeId(), suffrage, member, warning);
    }

    /**
     * Rejects a node with another cluster's data, which joining would discard without an operator's consent.
     *
     * @return a warning if the node's cluster is unknown because no HTTP address was given, otherwise {@code null}
     */
    String rejectForeignNode(JoinRequest request, PeerAddress address) {
        if (request.clusterId() != null) {
            requireSameCluster(request, request.clusterId());
            return null;
        }
        if (Boolean.TRUE.equals(request.auto())) {
            return null;
        }
        String http = httpOf(request, address);
        Optional<VersionResponse> agent =
                probe.fetchVersion(http).filter(found -> request.nodeId().equals(found.nodeId()));
        agent.map(VersionResponse::clusterId)
                .filter(id -> !id.isEmpty())
                .ifPresent(id -> requireSameCluster(request, id));
        if (agent.isPresent() || request.http() != null) {
            return null;
        }
        rejectIfRaftPortOpen(request.nodeId(), address, http);
        return unreachableWarning(request.nodeId(), http);
    }

    /**
     * Rejects a node whose Raft port is open. It already belongs to a cluster, since a node waiting to join keeps the
     * port closed.
     */
    private void rejectIfRaftPortOpen(String nodeId, PeerAddress address, String http) {
        if (probe.isListening(address)) {
            throw conflict(
                    nodeId + " seems to be a member of another cluster: its Raft port " + address
                            + " is open, but its HTTP API does not respond at " + http,
                    "specify its HTTP address (raftkvctl join --http URL, or \"http\" in the"
                            + " request), so that this can be checked",
                    Map.of());
        }
    }

    private void requireSameCluster(JoinRequest request, String theirs) {
        String ours = self.clusterId().toString();
        if (!theirs.equals(ours)) {
            throw conflict(
                    "wrong cluster: " + request.nodeId() + " has data from cluster " + theirs + ", but this is cluster "
                            + ours,
                    "point its raft.join_addr at its own cluster, or stop it, move its data"
                            + " directory away, and start it again to join as a new member",
                    Map.of());
        }
    }

    private static String unreachableWarning(String nodeId, String http) {
        return "the request has no \"http\", and " + nodeId + " does not respond at " + http
                + ". That is normal while it waits to join. But if it runs in another cluster, it can never join"
                + " this one. In that case, remove it from this cluster, stop it, move its data directory away,"
                + " and start it again to join as a new member";
    }

    private static PeerAddress validate(JoinRequest request) {
        if (request.nodeId() == null || request.nodeId().isBlank()) {
            throw new ApiException(ErrorCode.BAD_REQUEST, "node_id is missing");
        }
        if (request.addr() == null || request.addr().isBlank()) {
            throw new ApiException(ErrorCode.BAD_REQUEST, "addr is missing; it is the Raft address, host:port");
        }
        if (request.http() != null && !isBaseUrl(request.http())) {
            throw new ApiException(
                    ErrorCode.BAD_REQUEST,
                    "http is '" + request.http() + "', not a base URL such as http://node1:8080");
        }
        try {
            return PeerAddress.parse(request.addr());
        } catch (IllegalArgumentException e) {
            throw new ApiException(ErrorCode.BAD_REQUEST, "addr is " + e.getMessage());
        }
    }

    private static boolean isBaseUrl(String text) {
        try {
            URI uri = new URI(text);
            return uri.getHost() != null && ("http".equals(uri.getScheme()) || "https".equals(uri.getScheme()));
        } catch (URISyntaxException e) {
            return false;
        }
    }

    /** An operator cannot know the node's formats, so the node is checked when it sends its own request. */
    private static void rejectOldVersion(JoinRequest request) {
        SupportedFormats reads = Objects.requireNonNullElse(request.reads(), SupportedFormats.NOT_ANNOUNCED);
        if (Boolean.TRUE.equals(request.auto()) && !MinimumVersion.isMetBy(reads.newest())) {
            throw conflict(
                    request.nodeId() + " runs raftkv-agent " + request.version()
                            + ", which is too old for this cluster",
                    "on that node, " + MinimumVersion.REMEDY,
                    Map.of());
        }
    }

    private void rejectIfUnreachable(JoinRequest request) {
        if (unreachable.isPresent() && !request.nodeId().equals(self.nodeId())) {
            throw new ApiException(
                    ErrorCode.CONFLICT,
                    request.nodeId() + " could not reach " + self.nodeId() + ": " + unreachable.get());
        }
    }

    /**
     * Rejects the request if the existing member responds with its recorded instance ID, which means that the requester
     * runs a copy of its configuration.
     */
    void rejectDuplicateNodeId(JoinRequest request, MemberRecords memberRecords) {
        VersionedRecord<MemberRecord> existing = memberRecords.members().get(request.nodeId());
        String recorded = existing == null ? null : existing.value().instanceId();
        if (recorded == null
                || request.instanceId() == null
                || recorded.equals(request.instanceId())
                || existing.value().http() == null) {
            return;
        }
        boolean running = probe.fetchHello(existing.value().http())
                .filter(response -> recorded.equals(response.instanceId()))
                .isPresent();
        if (running) {
            throw new ApiException(
                    ErrorCode.CONFLICT,
                    request.nodeId() + " is already a running member at "
                            + existing.value().http()
                            + ", and another node is trying to join with the same ID. If that node's configuration"
                            + " was copied, set raft.node_id, raft.raft_addr and raft.advertise_addr to unique"
                            + " values, then start it again");
        }
    }

    private static void rejectConflicts(JoinRequest request, MemberRecords memberRecords) {
        String id = request.nodeId();
        boolean auto = Boolean.TRUE.equals(request.auto());
        if (auto && memberRecords.tombstones().containsKey(id)) {
            throw new ApiException(
                    ErrorCode.CONFLICT,
                    id + " was removed from this cluster and cannot rejoin automatically. To add it back,"
                            + command(" run: raftkvctl join %s %s", id, request.addr())
                            + ", or POST /cluster/join without \"auto\"");
        }
        memberRecords
                .byAddress(request.addr())
                .map(VersionedRecord::value)
                .filter(other -> !other.nodeId().equals(id))
                .ifPresent(other -> {
                    throw new ApiException(
                            ErrorCode.CONFLICT,
                            request.addr() + " is already the address of member " + other.nodeId() + ": give " + id
                                    + " another address, or remove " + other.nodeId() + " first");
                });
        VersionedRecord<MemberRecord> existing = memberRecords.members().get(id);
        if (existing == null) {
            return;
        }
        MemberRecord member = existing.value();
        if (!member.address().equals(request.addr())) {
            throw new ApiException(
                    ErrorCode.CONFLICT,
                    id + " is already a member, at " + member.address() + " and not at " + request.addr()
                            + ". Choose another node ID. If the node has moved, " + ReplaceRemedy.of(id));
        }
        if (member.intent() == MemberIntent.LEAVING) {
            throw new ApiException(ErrorCode.CONFLICT, id + " is being removed; try again when that is done");
        }
        if (request.instanceId() != null
                && member.instanceId() != null
                && !member.instanceId().equals(request.instanceId())) {
            throw conflict(
                    id + " is already a member, but with another data directory (instance " + member.instanceId()
                            + ", not " + request.instanceId()
                            + "). Its disk was emptied or replaced, so it may have lost"
                            + " votes and entries that it acknowledged",
                    ReplaceRemedy.of(id),
                    Map.of(HealthProblem.NEEDS_REBUILD, "true"));
        }
    }

    /** Reports the reason and the remedy as details too, because the rejected agent logs them separately. */
    private static ApiException conflict(String reason, String remedy, Map<String, String> otherDetails) {
        Map<String, String> details = new TreeMap<>(otherDetails);
        details.put(JoinOutcome.Refused.REASON, reason);
        details.put(JoinOutcome.Refused.REMEDY, remedy);
        return new ApiException(ErrorCode.CONFLICT, reason + ". Remedy: " + remedy, details);
    }

    private MemberRecord desiredRecord(
            JoinRequest request, PeerAddress address, VersionedRecord<MemberRecord> existing) {
        boolean nonvoter = Boolean.TRUE.equals(request.nonvoter());
        if (existing == null) {
            return new MemberRecord(
                    new NodeDescription(
                            request.nodeId(),
                            address.toString(),
                            httpOf(request, address),
                            request.instanceId(),
                            parseBootId(request),
                            request.version(),
                            request.reads(),
                            request.etcd()),
                    nonvoter ? MemberIntent.NONVOTER : MemberIntent.VOTER);
        }
        NodeDescription member = existing.value().node();
        return new MemberRecord(
                new NodeDescription(
                        member.nodeId(),
                        member.address(),
                        request.http() != null ? request.http() : member.http(),
                        request.instanceId() != null ? request.instanceId() : member.instanceId(),
                        Math.max(member.bootId(), parseBootId(request)),
                        request.version() != null ? request.version() : member.version(),
                        request.version() != null ? request.reads() : member.reads(),
                        request.version() != null ? request.etcd() : member.etcd()),
                existing.value().intent());
    }

    /**
     * Stores an operator-supplied URL as unverified until the node confirms it, because members send the cluster token
     * to any recorded URL.
     */
    private static MemberRecord withUnverifiedUrl(MemberRecord requested, VersionedRecord<MemberRecord> existing) {
        String verifiedUrl = existing == null ? null : existing.value().http();
        if (Objects.equals(requested.http(), verifiedUrl)) {
            return new MemberRecord(
                    requested.node(),
                    requested.intent(),
                    verifiedUrl == null ? existing.value().announcedHttp() : null);
        }
        NodeDescription node = requested.node();
        return new MemberRecord(
                new NodeDescription(
                        node.nodeId(),
                        node.address(),
                        verifiedUrl,
                        node.instanceId(),
                        node.bootId(),
                        node.version(),
                        node.reads(),
                        node.etcd()),
                requested.intent(),
                requested.http());
    }

    private void writeRecord(MemberRecord desiredRecord, VersionedRecord<MemberRecord> existing, boolean hasTombstone) {
        List<Condition> conditions = new ArrayList<>();
        conditions.add(new Condition.RevisionIs(
                MemberRecordCache.memberKey(desiredRecord.nodeId()), existing == null ? 0 : existing.revision()));
        if (hasTombstone) {
            LOG.info("tombstone removed by an operator's join node_id={}", desiredRecord.nodeId());
            changes.write(
                    conditions,
                    MemberRecordCache.put(desiredRecord),
                    MemberRecordCache.deleteTombstone(desiredRecord.nodeId()));
        } else {
            changes.write(conditions, MemberRecordCache.put(desiredRecord));
        }
    }

    private String httpOf(JoinRequest request, PeerAddress address) {
        String scheme = self.http().startsWith("https:") ? "https" : "http";
        return request.http() != null ? request.http() : scheme + "://" + address.host() + ":" + DEFAULT_HTTP_PORT;
    }

    private static long parseBootId(JoinRequest request) {
        if (request.bootId() == null) {
            return 0;
        }
        try {
            return Long.parseLong(request.bootId());
        } catch (NumberFormatException e) {
            throw new ApiException(ErrorCode.BAD_REQUEST, "boot_id is not a number");
        }
    }
}
