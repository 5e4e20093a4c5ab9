package io.raftkv.ctl.feature.kv.history;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.KeyQuery;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import java.util.Objects;
import java.util.Optional;

/** Reads the cluster's current log index, because the response to a write contains only a revision. */
final class LogIndexProbe {
    private final Invocation invocation;
    private final Optional<String> readablePrefix;
    /** {@code null} until the first leader is found, unless the caller requires an epoch. */
    private Long epoch;

    private AgentClient node;

    /**
     * @param epoch empty for the current epoch
     * @param readablePrefix a prefix that the token may list, or empty if the token may list all keys
     * @throws CtlException if the cluster has no leader or is no longer in the epoch
     */
    LogIndexProbe(Invocation invocation, Optional<Long> epoch, Optional<String> readablePrefix) {
        this.invocation = invocation;
        this.epoch = epoch.orElse(null);
        this.readablePrefix = readablePrefix;
        this.node = findLeader();
    }

    /** Returns an index that includes every acknowledged write. */
    long read() {
        try {
            return readAfterBarrier();
        } catch (CtlException leaderFailed) {
            node = findLeader();
            return readAfterBarrier();
        }
    }

    /** The linearizable read makes the index current even if the node has lost its leadership. */
    private long readAfterBarrier() {
        node.keys(KeyQuery.ofPrefix(readablePrefix, false, 1));
        return node.stats().raft().appliedIndex();
    }

    private AgentClient findLeader() {
        ClusterStatus status = invocation.clusterProbe().collectWithRetry();
        if (!status.hasLeader()) {
            throw new CtlException(ExitCode.NO_LEADER, "no reachable node reports a leader", "raftkvctl status");
        }
        epoch = epoch == null ? status.epoch() : epoch;
        if (!Objects.equals(status.epoch(), epoch)) {
            throw CtlException.refused("the cluster was restored or recovered during this command");
        }
        return invocation.agentOf(status.require(status.leader()));
    }
}
