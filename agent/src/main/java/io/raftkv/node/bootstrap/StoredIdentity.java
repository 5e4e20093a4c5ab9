package io.raftkv.node.bootstrap;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.raftkv.util.Check;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/**
 * Identifies the node and cluster that a data directory belongs to, as stored in {@code raft/identity}.
 *
 * @param nodeId the node's ID in the cluster
 * @param address the Raft address known to the members, as an unresolved {@code host:port}
 * @param raftEnabled whether the node last ran with {@code raft.enabled}
 * @param instanceId the data directory's random ID
 * @param bootCounter the number of starts; incremented and fsynced as the first step of each start
 * @param epoch the cluster epoch that this node belongs to
 * @param foundings the epochs that this node bootstrapped, oldest first
 * @param fence the fence that persists across restarts, or {@code null} if the node may serve
 * @param ahead the members last seen in a higher epoch without a leader. This is too inconclusive to fence the node,
 *     but must survive a restart. Omitted from the file if empty
 */
public record StoredIdentity(
        String nodeId,
        String address,
        boolean raftEnabled,
        String instanceId,
        long bootCounter,
        UUID clusterId,
        long epoch,
        List<BootstrapRecord> foundings,
        FenceRecord fence,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<HigherEpochMember> ahead) {
    public StoredIdentity {
        Objects.requireNonNull(nodeId, "node ID");
        Objects.requireNonNull(address, "address");
        Objects.requireNonNull(instanceId, "instance ID");
        Objects.requireNonNull(clusterId, "cluster ID");
        Check.argument(bootCounter >= 0, "boot counter is negative: %s", bootCounter);
        Check.argument(epoch >= 1, "epochs start at 1: %s", epoch);
        foundings = List.copyOf(foundings);
        ahead = ahead == null ? List.of() : List.copyOf(ahead);
    }

    /** Creates the identity of a node that has never started. */
    static StoredIdentity initial(
            String nodeId,
            String address,
            boolean raftEnabled,
            String instanceId,
            UUID clusterId,
            long epoch,
            List<BootstrapRecord> foundings) {
        return new StoredIdentity(
                nodeId, address, raftEnabled, instanceId, 0, clusterId, epoch, foundings, null, List.of());
    }

    /** Returns whether this node bootstrapped its current epoch. */
    public boolean isFounder() {
        return foundings.stream().anyMatch(bootstrapRecord -> bootstrapRecord.epoch() == epoch);
    }

    /** Returns the last log index when this node bootstrapped its epoch, or 0 if it joined. */
    public long bootstrapIndex() {
        return foundings.stream()
                .filter(bootstrapRecord -> bootstrapRecord.epoch() == epoch)
                .mapToLong(BootstrapRecord::index)
                .findFirst()
                .orElse(0);
    }

    StoredIdentity withNextBoot() {
        return new StoredIdentity(
                nodeId, address, raftEnabled, instanceId, bootCounter + 1, clusterId, epoch, foundings, fence, ahead);
    }

    StoredIdentity withFence(FenceRecord newFence) {
        return new StoredIdentity(
                nodeId, address, raftEnabled, instanceId, bootCounter, clusterId, epoch, foundings, newFence, ahead);
    }

    StoredIdentity withHigherEpochMembers(List<HigherEpochMember> members) {
        return new StoredIdentity(
                nodeId, address, raftEnabled, instanceId, bootCounter, clusterId, epoch, foundings, fence, members);
    }

    /** Returns the highest epoch that this node belongs to or has seen. */
    long highestEpoch() {
        return Math.max(
                epoch, ahead.stream().mapToLong(HigherEpochMember::epoch).max().orElse(0));
    }

    /** Returns an unfenced copy in which this node is the bootstrap node of a new epoch. */
    StoredIdentity withNewEpoch(
            String newNodeId, String newAddress, boolean newRaftEnabled, BootstrapRecord bootstrapRecord) {
        List<BootstrapRecord> all = new ArrayList<>(foundings);
        all.add(bootstrapRecord);
        return new StoredIdentity(
                newNodeId,
                newAddress,
                newRaftEnabled,
                instanceId,
                bootCounter,
                clusterId,
                bootstrapRecord.epoch(),
                all,
                null,
                List.of());
    }
}
