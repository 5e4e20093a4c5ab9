package io.raftkv.node;

import io.raftkv.api.access.TokenApi;
import io.raftkv.api.cluster.Placement;
import io.raftkv.api.cluster.PlacementRecords;
import io.raftkv.command.FormatVersions;
import io.raftkv.node.bootstrap.AgentFormats;
import io.raftkv.node.cluster.ClusterRecordCache;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.node.cluster.OperationLeaseCache;
import io.raftkv.node.cluster.PlacementStore;
import io.raftkv.node.cluster.ServingGate;
import io.raftkv.node.cluster.SystemRecordCache;
import io.raftkv.node.expiry.ExpiryTracker;
import io.raftkv.node.fencing.MatchIndexCache;
import io.raftkv.node.token.ReplicatedTokenStore;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The system records that this node has applied, such as its members, tokens and sessions. */
final class SystemRecordCaches {
    final MemberRecordCache memberCache = new MemberRecordCache();
    final OperationLeaseCache leaseCache = new OperationLeaseCache();
    final ClusterRecordCache clusterRecordCache = new ClusterRecordCache();
    final PlacementStore placementStore = new PlacementStore(clusterRecordCache, memberCache);
    final MatchIndexCache matchIndexCache = new MatchIndexCache();
    final ReplicatedTokenStore tokenStore;
    final ExpiryTracker expiryTracker;

    SystemRecordCaches(NodeResources resources, ServingGate gate, NodeListener listener) throws IOException {
        NodeIdentity self = resources.self();
        tokenStore = new ReplicatedTokenStore(self.nodeId(), self.clusterId().toString(), gate::fenceRejection);
        expiryTracker = new ExpiryTracker(resources.state(), System::nanoTime);
        all().forEach(cache -> cache.load(resources.state()));
        expiryTracker.revisions().onLoss(listener::historyLost);
        matchIndexCache.scanWal(
                resources.wal().wal(), resources.state().header().applied().index());
    }

    List<SystemRecordCache> all() {
        return List.of(memberCache, tokenStore, leaseCache, clusterRecordCache, matchIndexCache, expiryTracker);
    }

    /** Returns the versions of the formats that depend on which features the cluster has used. */
    Map<String, Integer> raisedFormats() {
        Map<String, Integer> raised = new HashMap<>(AgentFormats.atVersion(commandVersion()));
        if (tokenStore.isUsed()) {
            raised.put(TokenApi.FORMAT, TokenApi.FORMAT_VERSION);
        }
        placementStore
                .read()
                .flatMap(Placement::unfinishedSwap)
                .ifPresent(
                        swap -> raised.put(PlacementRecords.FORMAT, swap.cause().format()));
        return raised;
    }

    private int commandVersion() {
        if (expiryTracker.usesNesting()) {
            return FormatVersions.NESTING;
        }
        if (expiryTracker.revisions().record().isPresent()) {
            return FormatVersions.HISTORY;
        }
        if (expiryTracker.consul().isPresent()) {
            return FormatVersions.CONSUL;
        }
        return expiryTracker.isInUse() ? FormatVersions.TTL : FormatVersions.INITIAL;
    }
}
