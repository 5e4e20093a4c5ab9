package io.raftkv.ctl.feature.doctor;

import io.raftkv.api.Quorum;
import io.raftkv.ctl.feature.doctor.ModelNode.Condition;
import io.raftkv.ctl.feature.doctor.ModelNode.Data;
import io.raftkv.ctl.feature.doctor.ModelNode.Fault;
import io.raftkv.ctl.feature.doctor.ModelNode.Power;
import io.raftkv.ctl.feature.doctor.ModelNode.Role;
import io.raftkv.ctl.feature.doctor.ModelNode.Service;
import io.raftkv.node.bootstrap.ModeledStart;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** The true state of a cluster in {@link AdviceModelTest}, with a model of systemd's restarts and Raft's quorum. */
final class ModelCluster {
    /** The operation that is unfinished. */
    enum Work {
        NONE,
        /** Another administrator's process holds the lease. */
        RUNNING,
        /** A rolling restart was interrupted at the second node. */
        RESTART,
        /** A rebuild of the last node was interrupted after its data had been set aside. */
        REBUILD,
        /** A rolling restart has ended, but the snapshots from which the nodes start show it as unfinished. */
        ENDED_RESTART,
        /** The leader has made the third node a spare, and has yet to promote the fourth. */
        SWAP
    }

    final List<ModelNode> nodes;
    final boolean snapshotsShowRestart;
    Work work;

    /** Whether the last node's data is intact in a directory that the rebuild has set aside. */
    boolean setAside;

    ModelCluster(List<Condition> conditions, Work work) {
        this.nodes = IntStream.range(0, conditions.size())
                .mapToObj(i -> new ModelNode("node" + (i + 1), conditions.get(i)))
                .toList();
        this.work = work == Work.SWAP || work == Work.ENDED_RESTART ? Work.NONE : work;
        this.snapshotsShowRestart = work == Work.ENDED_RESTART;
        nodes.stream().skip(3).forEach(node -> node.role = Role.SPARE);
        if (work == Work.SWAP) {
            last().role = Role.SUCCESSOR;
            nodes.get(2).role = Role.SPARE;
        }
        if (work == Work.REBUILD) {
            setAside = true;
            last().data = Data.NONE;
            last().guarded = true;
            last().service = Service.STOPPED;
        }
        settle();
    }

    ModelNode node(String id) {
        return nodes.stream().filter(node -> node.id.equals(id)).findFirst().orElseThrow();
    }

    ModelNode last() {
        return nodes.get(nodes.size() - 1);
    }

    List<ModelNode> members() {
        return nodes.stream().filter(node -> node.member).toList();
    }

    List<ModelNode> members(Role role) {
        return nodes.stream().filter(node -> node.member && node.role == role).toList();
    }

    /** Returns the member that the leader would swap next, if there is a spare. */
    Optional<ModelNode> vacancy() {
        return members(members(Role.SUCCESSOR).isEmpty() ? Role.VOTER : Role.SUCCESSOR).stream()
                .filter(node -> !node.replicates() && !members(Role.SPARE).isEmpty())
                .findFirst();
    }

    Optional<ModelNode> readySpare() {
        return members(Role.SPARE).stream()
                .filter(node -> node.replicates() && node.fault != Fault.DRAINED)
                .findFirst();
    }

    /** Simulates the leader's swap of a failed voter with a spare, after the waiting period. */
    void swap() {
        if (leader().isEmpty()) {
            return;
        }
        vacancy()
                .filter(any -> work == Work.NONE)
                .ifPresent(failed -> readySpare().ifPresent(spare -> {
                    failed.role = Role.SPARE;
                    spare.role = Role.SUCCESSOR;
                }));
        members(Role.SUCCESSOR).stream().filter(ModelNode::replicates).forEach(node -> node.role = Role.VOTER);
    }

    Optional<ModelNode> leader() {
        List<ModelNode> voting = nodes.stream().filter(ModelNode::votes).toList();
        return new Quorum(members(Role.VOTER).size()).isReachedBy(voting.size())
                ? Optional.of(voting.get(0))
                : Optional.empty();
    }

    /** Returns whether the node receives Raft requests from a leader or, if it is a voter, from a candidate. */
    boolean receivesRaftRequests(ModelNode node) {
        return node.role == Role.VOTER ? nodes.stream().anyMatch(ModelNode::votes) : leader().isPresent();
    }

    boolean canRegainQuorumWithoutLoss() {
        return new Quorum(members(Role.VOTER).size())
                .isReachedBy(members(Role.VOTER).stream()
                        .filter(ModelNode::keepsData)
                        .count());
    }

    /**
     * Lets systemd retry each start, beginning with the nodes that have data, because bootstrapping takes longer.
     *
     * @return whether a node has begun to serve an empty store
     */
    boolean settle() {
        boolean servesEmptyStore = false;
        for (boolean hasData : new boolean[] {true, false}) {
            for (ModelNode node : nodes) {
                if ((node.data != Data.NONE) != hasData
                        || node.power != Power.ON
                        || node.service != Service.RESTARTING
                        || node.crash().isPresent()) {
                    continue;
                }
                ModeledStart.Result result =
                        node.start(receivesRaftRequests(node)).result();
                if (result == ModeledStart.Result.RESUMES || result == ModeledStart.Result.BOOTSTRAPS) {
                    node.service = Service.RUNNING;
                    node.restarted = true;
                    node.data = result == ModeledStart.Result.RESUMES ? node.data : Data.STANDALONE;
                    servesEmptyStore |= node.data == Data.STANDALONE;
                }
            }
        }
        if (leader().isPresent()) {
            nodes.forEach(node -> node.restarted = false);
            nodes.stream()
                    .filter(node -> node.service == Service.JOINING)
                    .forEach(node -> node.service = Service.RESTARTING);
        }
        return servesEmptyStore;
    }

    @Override
    public String toString() {
        return nodes + " " + work + (setAside ? " set aside" : "");
    }
}
