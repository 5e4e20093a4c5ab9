package io.raftkv.ctl.feature.member;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.RemovedNode;
import io.raftkv.api.node.HealthResponse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.client.RejoinAdvice;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Detects a joining node that runs with a former member's data directory. Such a node is fenced and never catches up. */
record OldDataCheck(Invocation invocation, String id) {
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);

    /**
     * Refuses the join if the node is fenced, or has not detected its removal yet. A stopped node cannot be checked.
     *
     * @param address the node's Raft address
     * @param url the node's HTTP address, or {@code null} if the operator gave none
     */
    void beforeJoin(ClusterStatus status, String address, String url) {
        if (!status.hasLeader()) {
            return;
        }
        if (status.member(id).isPresent()) {
            requireNotFenced(status, ExitCode.REFUSED, "is a member, but is fenced; nothing was changed");
            return;
        }
        NodeStatus leader = status.require(status.leader());
        Optional<RemovedNode> removal = invocation.agentOf(leader).nodes().removed().stream()
                .filter(node -> node.id().equals(id))
                .findFirst();
        String host = Endpoint.parse(address).host();
        // The ID may be reused on another host while the removed agent is still running.
        Optional<String> target = url != null
                ? Optional.of(url)
                : Stream.concat(removal.map(RemovedNode::http).stream(), status.node(id).map(NodeStatus::http).stream())
                        .filter(known -> Endpoint.parse(known).host().equalsIgnoreCase(host))
                        .findFirst();
        if (target.isPresent() && hasOldData(target.get(), status, removal.isPresent())) {
            throw CtlException.refused(
                    id + " is no longer a member, and cannot rejoin with its old data directory; nothing was changed",
                    remedy());
        }
    }

    /** Fails if the node has started with a fenced data directory since it was added. */
    void afterJoin(ClusterStatus status) {
        requireNotFenced(
                status, ExitCode.FAILURE, "was added, but cannot catch up because its data directory is fenced");
    }

    private void requireNotFenced(ClusterStatus status, ExitCode exitCode, String problem) {
        if (status.member(id)
                .filter(node -> node.problems().stream().anyMatch(RejoinAdvice::isNeeded))
                .isPresent()) {
            throw new CtlException(exitCode, id + " " + problem, command("raftkvctl remove %s; then ", id) + remedy());
        }
    }

    /** Sends no token, because the address does not belong to a member. */
    private boolean hasOldData(String url, ClusterStatus status, boolean removed) {
        try (AgentClient agent =
                AgentClient.of(invocation.context().withEndpoints(List.of(url)), Optional.empty(), PROBE_TIMEOUT)) {
            HealthResponse health = agent.health();
            // A node that was not removed may have joined automatically since the status was collected.
            return id.equals(health.nodeId())
                    && agent.cluster()
                            .filter(tag -> tag.clusterId().equals(status.clusterId()))
                            .isPresent()
                    && (removed || health.problems().stream().anyMatch(RejoinAdvice::isNeeded));
        } catch (CtlException stoppedOrWaitingToJoin) {
            return false;
        }
    }

    private String remedy() {
        return command(
                "stop %s, move its data directory aside, repeat this command with --no-wait,"
                        + " and start the node. With SSH, raftkvctl replace %s does all of this. For containers,"
                        + " see \"Replace a volume\" in: raftkvctl runbook show containers",
                id, id);
    }
}
