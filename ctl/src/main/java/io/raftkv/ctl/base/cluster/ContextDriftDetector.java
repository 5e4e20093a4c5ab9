package io.raftkv.ctl.base.cluster;

import io.raftkv.api.cluster.ClusterRecord;
import io.raftkv.api.cluster.RemovedNode;
import io.raftkv.ctl.base.client.ClusterTag;
import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.client.RequestSender;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Compares a context with the membership that one node reports. A nonmember counts as removed only if the cluster has recorded its
 * removal, because a node that has yet to join is a real problem.
 */
record ContextDriftDetector(
        Context context,
        NodeProbeResult source,
        List<NodeStatus> nodes,
        Supplier<Map<String, ClusterRecord<HostRecord>>> records) {
    /** A removal record that precedes the tombstone by more than this time belongs to an earlier removal. */
    private static final long CLOCK_SKEW_MAX_MILLIS = 5_000;

    ContextDrift detect() {
        List<String> missing = nodes.stream()
                .filter(NodeStatus::isMember)
                .map(NodeStatus::id)
                .filter(id -> !context.nodes().isEmpty() && context.node(id).isEmpty())
                .toList();
        return new ContextDrift(
                formerMembers(),
                missing,
                context.nodes().stream().filter(this::hasMoved).toList());
    }

    List<FormerMember> formerMembers() {
        // A new epoch deletes the tombstones, so only the host records identify earlier removals. Without a
        // tombstone, a running node that is not fenced may be rejoining automatically.
        boolean laterEpoch = source.tag().filter(tag -> tag.epoch() > 1).isPresent();
        List<NodeStatus> candidates = nodes.stream()
                .filter(node -> !node.isMember() && !servesOtherCluster(node))
                .filter(node -> (laterEpoch && (!node.isUp() || node.isOut()))
                        || tombstone(node).isPresent())
                .toList();
        if (candidates.isEmpty()) {
            return List.of();
        }
        Map<String, ClusterRecord<HostRecord>> removals = records.get();
        return candidates.stream()
                .flatMap(node -> formerMember(node, removals).stream())
                .toList();
    }

    /** Returns whether the node is in another cluster or epoch without being fenced, which may be a split brain. */
    private boolean servesOtherCluster(NodeStatus node) {
        return node.cluster() != null
                && !node.isOut()
                && !source.tag().map(ClusterTag::toString).equals(Optional.of(node.cluster()));
    }

    private Optional<FormerMember> formerMember(NodeStatus node, Map<String, ClusterRecord<HostRecord>> removals) {
        Optional<RemovedNode> tombstone = tombstone(node);
        String id = tombstone.map(RemovedNode::id).orElseGet(() -> inventoryId(node));
        Optional<Long> removedMillis = tombstone.map(RemovedNode::removedMs);
        Optional<ClusterRecord<HostRecord>> record = Optional.ofNullable(removals.get(id))
                .filter(removal -> removal.updatedMs() >= removedMillis.orElse(0L) - CLOCK_SKEW_MAX_MILLIS);
        return removedMillis
                .or(() -> record.map(ClusterRecord::updatedMs))
                .map(millis -> new FormerMember(
                        id,
                        node,
                        Instant.ofEpochMilli(millis),
                        record.map(ContextDriftDetector::operator),
                        record.map(removal -> removal.value().removedBy())));
    }

    /** Prefers the authenticated name to the account that the operator's machine reported. */
    private static String operator(ClusterRecord<HostRecord> record) {
        return "anonymous".equals(record.updatedBy()) ? record.value().removedBy() : record.updatedBy();
    }

    private Optional<RemovedNode> tombstone(NodeStatus node) {
        String id = inventoryId(node);
        return source.nodes().orElseThrow().removed().stream()
                .filter(removed -> id.equals(removed.id()) || isSameAddress(id, removed.http()))
                .findFirst();
    }

    /** Ignores the scheme, because the cluster may have enabled TLS since the removal. */
    private static boolean isSameAddress(String url, String other) {
        return other != null && url.replace("https://", "http://").equals(other.replace("https://", "http://"));
    }

    /** Resolves the ID of an unresponsive node that is named by its URL. */
    private String inventoryId(NodeStatus node) {
        return context.nodes().stream()
                .filter(entry -> url(entry).equals(node.id()))
                .map(NodeEntry::id)
                .findFirst()
                .orElse(node.id());
    }

    private boolean hasMoved(NodeEntry entry) {
        String url = url(entry);
        return nodes.stream()
                        .anyMatch(node -> node.id().equals(url)
                                && (node.refusal() == null || !RequestSender.isCertificateRejected(node.refusal())))
                && nodes.stream()
                        .anyMatch(node -> node.id().equals(entry.id())
                                && node.isMember()
                                && node.isUp()
                                && !isSameAddress(url, node.http()));
    }

    private static String url(NodeEntry entry) {
        return Endpoint.parse(entry.http()).toString();
    }
}
