package io.raftkv.http.server;

import io.raftkv.api.cluster.LeaderResponse;
import io.raftkv.metrics.RaftMetrics;
import io.raftkv.node.member.ClusterService;

/** Counts the leader and term changes that this node observes by polling. Not thread-safe. */
final class LeaderChangeMonitor {
    private final ClusterService cluster;
    private final RaftMetrics metrics;
    private String leader = "";
    private long term;

    LeaderChangeMonitor(ClusterService cluster, RaftMetrics metrics) {
        this.cluster = cluster;
        this.metrics = metrics;
    }

    void poll() {
        LeaderResponse current = cluster.leader();
        if (current.leader().isEmpty() || current.leader().equals(leader) && current.term() == term) {
            return;
        }
        if (!leader.isEmpty()) {
            metrics.leaderChanged();
        }
        if (current.state().equals("Leader")) {
            metrics.elected();
        }
        leader = current.leader();
        term = current.term();
    }
}
