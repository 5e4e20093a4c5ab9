package io.raftkv.node.member;

import io.raftkv.api.Quorum;
import io.raftkv.api.cluster.LeaderResponse;
import io.raftkv.api.cluster.NodeView;
import io.raftkv.api.cluster.NodesResponse;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.cluster.PeerStorageStatus;
import io.raftkv.api.cluster.RemovedNode;
import io.raftkv.node.cluster.MemberIntent;
import io.raftkv.node.cluster.MemberRecord;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.cluster.MemberTombstone;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.node.cluster.VersionedRecord;
import io.raftkv.node.fencing.HelloSender;
import io.raftkv.node.fencing.MatchIndexCache;
import io.raftkv.node.fencing.PeerHelloCache;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.PeerProgress;
import io.raftkv.raft.PeerTraffic;
import io.raftkv.raft.RaftEngine;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Provides this node's view of the cluster by joining the committed configuration with the member records. Never blocks
 * and needs no leader. The view lists exactly the configured members, plus any member that is between the two
 * configuration changes of its promotion.
 */
public final class ClusterView {
    public static final String VOTER = "Voter";
    public static final String NONVOTER = "Nonvoter";

    private final NodeIdentity self;
    private final RaftEngine engine;
    private final MemberRecordCache directory;
    private final PeerHelloCache peers;
    private final MatchIndexCache matchIndexes;
    private final Duration contactWindow;

    /** @param contactWindow the time without a response after which a member counts as down */
    public ClusterView(
            NodeIdentity self,
            RaftEngine engine,
            MemberRecordCache directory,
            PeerHelloCache peers,
            MatchIndexCache matchIndexes,
            Duration contactWindow) {
        this.self = self;
        this.engine = engine;
        this.directory = directory;
        this.peers = peers;
        this.matchIndexes = matchIndexes;
        this.contactWindow = contactWindow;
    }

    public NodesResponse nodes() {
        return nodes(List.of());
    }

    /** @param swapped the members to list even if they are not in the configuration */
    NodesResponse nodes(List<String> swapped) {
        EngineStatus status = engine.status();
        Map<PeerAddress, PeerProgress> progress = engine.progress();
        List<NodeView> nodes = new ArrayList<>();
        status.membership().voters().forEach(peer -> nodes.add(view(peer, VOTER, status, progress)));
        status.membership().nonvoters().forEach(peer -> nodes.add(view(peer, NONVOTER, status, progress)));
        for (VersionedRecord<MemberRecord> member :
                directory.contents().members().values()) {
            PeerAddress peer = PeerAddress.parse(member.value().address());
            boolean changing = member.value().intent() == MemberIntent.PROMOTING
                    || swapped.contains(member.value().nodeId());
            if (changing && !contains(status, peer)) {
                nodes.add(view(peer, NONVOTER, status, progress));
            }
        }
        nodes.sort(Comparator.comparing(NodeView::id));
        List<RemovedNode> removed = directory.contents().tombstones().values().stream()
                .map(VersionedRecord::value)
                .filter(tombstone -> nodes.stream().noneMatch(node -> node.id().equals(tombstone.nodeId())))
                .map(tombstone -> new RemovedNode(tombstone.nodeId(), tombstone.http(), tombstone.removedMillis()))
                .toList();
        return new NodesResponse(nodes, nodes.size(), removed);
    }

    public LeaderResponse leader() {
        EngineStatus status = engine.status();
        Optional<MemberRecord> record = status.leader().flatMap(this::record);
        String id = status.leader().map(this::idOf).orElse("");
        String http = record.map(MemberRecord::http)
                .orElse(status.leader().filter(self.address()::equals).isPresent() ? self.http() : null);
        return new LeaderResponse(
                id,
                stateName(status.role()),
                status.leader().map(PeerAddress::toString).orElse(null),
                http,
                status.term());
    }

    List<PeerStats> peers() {
        EngineStatus status = engine.status();
        Map<PeerAddress, PeerProgress> progress = engine.progress();
        Map<PeerAddress, PeerTraffic> traffic = engine.traffic();
        return Stream.of(status.membership().voters(), status.membership().nonvoters())
                .flatMap(List::stream)
                .filter(peer -> !peer.equals(self.address()))
                .map(peer -> {
                    PeerTraffic peerTraffic = traffic.getOrDefault(peer, PeerTraffic.NONE);
                    Optional<PeerProgress> peerProgress = Optional.ofNullable(progress.get(peer));
                    return new PeerStats(
                            idOf(peer),
                            peerProgress
                                    .map(at -> at.matchIndex() > 0 ? at.matchIndex() : lastMatchIndex(peer))
                                    .filter(onDisk -> onDisk > 0)
                                    .map(onDisk -> Math.max(0, status.lastLogIndex() - onDisk))
                                    .orElse(null),
                            peerProgress
                                    .map(PeerProgress::lastContactMillis)
                                    .filter(millis -> millis >= 0)
                                    .orElse(null),
                            peerTraffic.sentBytes(),
                            peerTraffic.receivedBytes(),
                            peerTraffic.failures(),
                            peerTraffic.heartbeats(),
                            peerTraffic.heartbeatNanos(),
                            status.membership().voters().containsAll(List.of(self.address(), peer)));
                })
                .toList();
    }

    Optional<Instant> removalTime(String nodeId) {
        return Optional.ofNullable(directory.contents().tombstones().get(nodeId))
                .map(tombstone -> Instant.ofEpochMilli(tombstone.value().removedMillis()));
    }

    /** Returns the recorded match index of a member that is unreachable or waiting for a snapshot. */
    private long lastMatchIndex(PeerAddress peer) {
        return record(peer).map(matchIndexes::matchIndexOf).orElse(0L);
    }

    /** Returns the node ID for a Raft address, or the address's host if there is no member record. */
    String idOf(PeerAddress peer) {
        if (peer.equals(self.address())) {
            return self.nodeId();
        }
        return record(peer).map(MemberRecord::nodeId).orElse(peer.host());
    }

    Optional<MemberRecord> record(PeerAddress peer) {
        return directory.contents().byAddress(peer.toString()).map(VersionedRecord::value);
    }

    /** Returns whether this node's removal has begun. The node is fenced only at its next hello, seconds later. */
    public boolean hasAppliedOwnRemoval() {
        VersionedRecord<MemberTombstone> tombstone =
                directory.contents().tombstones().get(self.nodeId());
        return tombstone != null && self.instanceId().equals(tombstone.value().instanceId());
    }

    /** Returns whether this node has yet to become a voter. Always false for a read replica. */
    public boolean awaitsPromotion() {
        return !engine.status().membership().voters().contains(self.address())
                && record(self.address())
                        .filter(own -> own.intent() == MemberIntent.NONVOTER)
                        .isEmpty();
    }

    /** Returns whether a node recently reported that it is drained or suspended. */
    boolean isDrained(PeerAddress peer) {
        return recentHello(peer).map(PeerHello::drained).orElse(false);
    }

    boolean isSuspended(PeerAddress peer) {
        return recentHello(peer).map(PeerHello::suspended).orElse(false);
    }

    /** Returns whether a node recently reported too little disk space for client writes. */
    boolean isLowOnDisk(PeerAddress peer) {
        return recentHello(peer)
                .map(PeerHello::storage)
                .filter(storage -> !storage.hasSpace())
                .isPresent();
    }

    /** Returns whether a member recently reported a stalled disk. It may still respond to heartbeats. */
    public boolean isStalled(PeerAddress peer) {
        return recentHello(peer)
                .map(PeerHello::storage)
                .filter(PeerStorageStatus::stalled)
                .isPresent();
    }

    /** Returns the storage status that the other members have recently reported, by member ID. */
    Map<String, PeerStorageStatus> peerStorage() {
        Map<String, PeerStorageStatus> byId = new HashMap<>();
        engine.progress()
                .keySet()
                .forEach(peer ->
                        recentHello(peer).map(PeerHello::storage).ifPresent(storage -> byId.put(idOf(peer), storage)));
        return byId;
    }

    /** Returns a lower bound on a node's uptime. */
    Duration uptime(PeerAddress peer) {
        return peers.uptime(idOf(peer));
    }

    Optional<PeerHello> recentHello(PeerAddress peer) {
        return peers.recent(idOf(peer), HelloSender.MAX_HELLO_AGE);
    }

    /** Returns the IDs of unresponsive or lagging members, which may still need this node's log. */
    public List<String> laggingMembers() {
        EngineStatus status = engine.status();
        Map<PeerAddress, PeerProgress> progress = engine.progress();
        return Stream.of(status.membership().voters(), status.membership().nonvoters())
                .flatMap(List::stream)
                .filter(peer -> !isUp(peer, status, progress) || isBehind(progress.get(peer), status))
                .map(this::idOf)
                .toList();
    }

    private static boolean isBehind(PeerProgress progress, EngineStatus status) {
        return progress != null
                && progress.matchIndex() > 0
                && status.lastLogIndex() - progress.matchIndex() > Quorum.LAG_MAX;
    }

    /** Returns a member's health. Only the leader has the necessary Raft contact. */
    MemberHealth health(PeerAddress peer, Map<PeerAddress, PeerProgress> progress) {
        if (!isAlive(peer, progress) || isStalled(peer)) {
            return MemberHealth.FAILED;
        }
        if (!peer.equals(self.address()) && recentHello(peer).isEmpty()) {
            return MemberHealth.UNKNOWN;
        }
        return isDrained(peer) || isLowOnDisk(peer) ? MemberHealth.RESTRICTED : MemberHealth.STABLE;
    }

    /** Returns the voters and their last contact times for the leader's quorum check. */
    List<VoterLiveness> voters() {
        Map<PeerAddress, PeerProgress> progress = engine.progress();
        return engine.status().membership().voters().stream()
                .map(peer -> new VoterLiveness(
                        idOf(peer), isAlive(peer, progress) && !isStalled(peer), lastContact(peer, progress)))
                .toList();
    }

    /**
     * Returns how many more voters may fail. The leader counts responsive voters. Other nodes lack that information and
     * count all voters.
     */
    public int failureTolerance() {
        List<VoterLiveness> voters = voters();
        Quorum quorum = new Quorum(voters.size());
        return engine.status().role() == EngineRole.LEADER
                ? Math.max(0, quorum.spare(QuorumGuard.responsiveCount(voters)))
                : quorum.faultTolerance();
    }

    static boolean contains(EngineStatus status, PeerAddress peer) {
        return status.membership().voters().contains(peer)
                || status.membership().nonvoters().contains(peer);
    }

    /**
     * Maps a role to one of the four state names in {@code /cluster/leader}, which operators' scripts may depend on.
     */
    static String stateName(EngineRole role) {
        return switch (role) {
            case LEADER -> "Leader";
            case CANDIDATE -> "Candidate";
            case LEARNER -> "Learner";
            case FOLLOWER, INACTIVE -> "Follower";
        };
    }

    private NodeView view(
            PeerAddress peer, String suffrage, EngineStatus status, Map<PeerAddress, PeerProgress> progress) {
        Optional<MemberRecord> record = record(peer);
        boolean isSelf = peer.equals(self.address());
        PeerProgress peerProgress = progress.get(peer);
        Long match = isSelf
                ? Long.valueOf(status.lastLogIndex())
                : peerProgress == null ? null : (Long) peerProgress.matchIndex();
        boolean isLeader = status.role() == EngineRole.LEADER;
        return new NodeView(
                idOf(peer),
                peer.toString(),
                suffrage,
                record.map(MemberRecord::displayUrl).orElse(isSelf ? self.http() : null),
                role(peer, suffrage, status),
                statusOf(peer, suffrage, record, status, progress),
                isLeader ? match : null,
                isLeader && match != null ? (Long) Math.max(0, status.lastLogIndex() - match) : null,
                record.map(MemberRecord::version).orElse(isSelf ? self.version() : null),
                isSelf
                        ? self.etcd()
                        : record.map(member -> member.node().etcd()).orElse(null));
    }

    private static String role(PeerAddress peer, String suffrage, EngineStatus status) {
        if (status.leader().filter(peer::equals).isPresent()) {
            return "leader";
        }
        return suffrage.equals(VOTER) ? "follower" : "learner";
    }

    private String statusOf(
            PeerAddress peer,
            String suffrage,
            Optional<MemberRecord> record,
            EngineStatus status,
            Map<PeerAddress, PeerProgress> progress) {
        MemberIntent intent = record.map(MemberRecord::intent).orElse(null);
        if (intent == MemberIntent.LEAVING) {
            return "leaving";
        }
        if (intent == MemberIntent.PROMOTING && !suffrage.equals(VOTER)) {
            return "promoting";
        }
        if (!isUp(peer, status, progress)) {
            return status.role() == EngineRole.LEADER ? "down" : "unknown";
        }
        return intent == MemberIntent.VOTER && suffrage.equals(NONVOTER) ? "joining" : "up";
    }

    private boolean isUp(PeerAddress peer, EngineStatus status, Map<PeerAddress, PeerProgress> progress) {
        if (peer.equals(self.address())) {
            return true;
        }
        if (status.role() == EngineRole.LEADER) {
            return isAlive(peer, progress);
        }
        return status.leader().filter(peer::equals).isPresent()
                || recentHello(peer).isPresent();
    }

    private boolean isAlive(PeerAddress peer, Map<PeerAddress, PeerProgress> progress) {
        long last = lastContact(peer, progress);
        return last >= 0 && last <= contactWindow.toMillis();
    }

    private long lastContact(PeerAddress peer, Map<PeerAddress, PeerProgress> progress) {
        if (peer.equals(self.address())) {
            return 0;
        }
        PeerProgress peerProgress = progress.get(peer);
        return peerProgress == null ? -1 : peerProgress.lastContactMillis();
    }
}
