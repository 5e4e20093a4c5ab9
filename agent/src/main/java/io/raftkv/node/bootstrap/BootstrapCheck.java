package io.raftkv.node.bootstrap;

import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.node.NodeDescription;
import io.raftkv.config.AgentConfig;
import io.raftkv.node.bootstrap.BootstrapCheckResult.Finding;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks whether an existing cluster still counts this node as a member before the node bootstraps a new one. Queries
 * the configured members and those recorded on disk over HTTP, and listens on the Raft port. The check lasts three
 * election timeouts, during which a leader would have contacted this node several times.
 */
final class BootstrapCheck {
    private static final Logger LOG = LoggerFactory.getLogger(BootstrapCheck.class);
    /** The system property that overrides the check's duration, for new playgrounds and test clusters. */
    private static final String WINDOW_PROPERTY = "raftkv.foundingMillis";

    /** The unit's start script sets this variable. */
    private static final String SERVICE_VARIABLE = "KVSTORE_SERVICE";

    /** The longer wait for further TLS handshakes. Members without a leader call only once per election. */
    private static final int EXTRA_WINDOWS = 3;

    private static final int ELECTION_TIMEOUTS = 3;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    private final AgentConfig config;
    private final PeerClient client;
    private final PeerHello localHello;
    private final Set<String> targets;
    private final Optional<StoredIdentity> identity;
    private final ConcurrentHashMap<String, PeerHello> responses = new ConcurrentHashMap<>();
    private final Set<String> inFlight = ConcurrentHashMap.newKeySet();

    private BootstrapCheck(AgentConfig config, PeerClient client, String version, DataDirectoryScan inspection) {
        this.config = config;
        this.client = client;
        this.identity = inspection.identity();
        this.targets = targets(config, inspection);
        this.localHello = hello(config, version, inspection);
    }

    /** Returns the URLs to query: {@code join_addr} and the other members in the chosen snapshot and the log. */
    static Set<String> targets(AgentConfig config, DataDirectoryScan inspection) {
        Set<String> urls = new LinkedHashSet<>(config.raft().joinAddr());
        urls.addAll(StoredMemberUrlResolver.urls(config, inspection));
        urls.remove(config.server().advertiseHttp());
        return urls;
    }

    /**
     * Runs the check even if the disk shows no earlier membership. A bootstrap node that lost its disk looks new, and
     * only requests from its old group reveal otherwise.
     */
    static BootstrapCheckResult check(
            AgentConfig config, PeerClient client, String version, DataDirectoryScan inspection)
            throws IOException, InterruptedException {
        return isNeeded(config, inspection)
                ? new BootstrapCheck(config, client, version, inspection).run(listens(config, inspection))
                : BootstrapCheckResult.none();
    }

    /** Returns whether there is a port to listen on or a peer to query. */
    static boolean isNeeded(AgentConfig config, DataDirectoryScan inspection) {
        return listens(config, inspection) || !targets(config, inspection).isEmpty();
    }

    /** A standalone service listens before its first start, because its host may be a member's that was reinstalled. */
    private static boolean listens(AgentConfig config, DataDirectoryScan inspection) {
        return config.raft().enabled() || (inspection.isEmpty() && System.getenv(SERVICE_VARIABLE) != null);
    }

    /** Returns {@code null} if a standalone node cannot open the port, which it does not need after this check. */
    private RaftPortListener listen() throws IOException {
        try {
            return RaftPortListener.open(config.raft().raftAddr(), config.raft().tls());
        } catch (IOException e) {
            if (config.raft().enabled()) {
                throw e;
            }
            LOG.warn("cannot check whether a cluster has a member at this address reason=\"{}\"", e.getMessage());
            return null;
        }
    }

    private BootstrapCheckResult run(boolean listens) throws IOException, InterruptedException {
        Duration window = Duration.ofMillis(Long.getLong(
                WINDOW_PROPERTY,
                config.raft().electionTimeout().multipliedBy(ELECTION_TIMEOUTS).toMillis()));
        LOG.info(
                "before bootstrapping, checking whether a cluster still counts this node as a member"
                        + " asked={} raft_port={} millis={}",
                targets,
                listens ? config.raft().raftAddr().port() : "none",
                window.toMillis());
        long end = System.nanoTime() + window.toNanos();
        try (RaftPortListener watch = listens ? listen() : null) {
            while (true) {
                BootstrapCheckResult result = ownClustersLeader()
                        .orElseGet(() -> evaluate(
                                config,
                                responsesOfOtherClusters(),
                                Optional.ofNullable(watch).flatMap(RaftPortListener::sender)));
                boolean certain = result.finding() == Finding.MEMBER || result.finding() == Finding.ADDRESSED;
                // Without a port to listen on, the check ends once all targets have responded.
                boolean complete = watch == null && targets.stream().allMatch(this::hasResponded);
                long extension = watch != null && watch.isUndecided() ? EXTRA_WINDOWS * window.toNanos() : 0;
                if (certain || complete || System.nanoTime() - end >= extension) {
                    return result;
                }
                queryPendingTargets();
                Thread.sleep(POLL_INTERVAL.toMillis());
            }
        }
    }

    /** Omits the nonvoters of a sole voter that is changing its address, because they are expected to know it. */
    private List<PeerHello> responsesOfOtherClusters() {
        return responses.values().stream()
                .filter(response ->
                        identity.filter(own -> isSameCluster(own, response)).isEmpty())
                .toList();
    }

    /** A sole voter's cluster can have another leader only if this data directory is a copy or is outdated. */
    private Optional<BootstrapCheckResult> ownClustersLeader() {
        return identity.flatMap(own -> responses.values().stream()
                .filter(response -> isSameCluster(own, response)
                        && response.epoch() >= own.epoch()
                        && "Leader".equals(response.state()))
                .findFirst()
                .map(leader ->
                        new BootstrapCheckResult(Finding.MEMBER, leader.nodeId() + " is the leader of that cluster")));
    }

    private static boolean isSameCluster(StoredIdentity own, PeerHello response) {
        return own.clusterId().toString().equals(response.clusterId());
    }

    /** Returns false for a member that is still catching up, so that it is queried again. */
    private boolean hasResponded(String url) {
        PeerHello response = responses.get(url);
        return response != null && (response.knowsYou() != null || !isLiveMember(response));
    }

    private void queryPendingTargets() {
        for (String url : targets) {
            if (!hasResponded(url) && inFlight.add(url)) {
                client.hello(url, localHello).whenComplete((response, failure) -> {
                    if (response != null) {
                        responses.put(url, response);
                    }
                    inFlight.remove(url);
                });
            }
        }
    }

    /** @param caller the sender of a Raft request to this node's port, if any */
    static BootstrapCheckResult evaluate(AgentConfig config, Collection<PeerHello> responses, Optional<String> caller) {
        Optional<PeerHello> unrelated = Optional.empty();
        Optional<PeerHello> unsure = Optional.empty();
        for (PeerHello response : responses) {
            if (!isLiveMember(response)) {
                continue;
            }
            if (Boolean.TRUE.equals(response.knowsYou())) {
                return new BootstrapCheckResult(
                        Finding.MEMBER,
                        response.nodeId() + " still counts this node as a member of " + response.clusterId());
            }
            if (response.knowsYou() == null) {
                unsure = Optional.of(response);
            } else {
                unrelated = Optional.of(response);
            }
        }
        if (caller.isPresent()) {
            return new BootstrapCheckResult(
                    Finding.ADDRESSED,
                    "a Raft request for " + config.raft().advertiseAddr() + " came from " + caller.get()
                            + ": a cluster still counts this node as a member");
        }
        if (unrelated.isPresent()) {
            return liveCluster(unrelated.get(), Finding.NOT_MEMBER, " and does not know this node");
        }
        return unsure.map(response -> liveCluster(response, Finding.UNSURE, " and is still loading its member list"))
                .orElseGet(BootstrapCheckResult::none);
    }

    private static BootstrapCheckResult liveCluster(PeerHello peer, Finding finding, String detail) {
        return new BootstrapCheckResult(finding, peer.nodeId() + " is alive in cluster " + peer.clusterId() + detail);
    }

    /** Returns false for a node that is waiting to join or was removed, since it does not represent a cluster. */
    private static boolean isLiveMember(PeerHello response) {
        return response.nodeId() != null
                && response.clusterId() != null
                && !response.clusterId().isEmpty()
                && !Boolean.TRUE.equals(response.removed());
    }

    /** Builds a query-only hello, since this node has no instance or boot ID for peers to record yet. */
    static PeerHello hello(AgentConfig config, String version, DataDirectoryScan inspection) {
        String clusterId = inspection
                .snapshot()
                .map(snapshot -> snapshot.manifest().clusterId().toString())
                .orElse("");
        NodeDescription node = new NodeDescription(
                config.raft().nodeId(),
                config.raft().advertiseAddr(),
                config.server().advertiseHttp(),
                null,
                0,
                version,
                AgentFormats.READABLE);
        return PeerHello.probe(node, clusterId, 0, 0);
    }
}
