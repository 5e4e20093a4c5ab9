package io.raftkv.node.bootstrap;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.raftkv.util.Check;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/**
 * Who this data directory belongs to, as stored in {@code raft/identity}.
 *
 * @param nodeId the name under which members know it
 * @param address Raft address as the members know it, {@code host:port}, never resolved
 * @param raftEnabled whether it last ran with {@code raft.enabled}
 * @param instanceId random id of this data directory
 * @param bootCounter starts of this data directory; raised and forced before anything else happens at a start
 * @param epoch of the cluster that this node belongs to
 * @param foundings the epochs that this node founded, oldest first
 * @param fence why this node must stay silent over restarts, {@code null} for a node that may serve
 * @param ahead members last seen in a higher epoch that nobody led. That is no proof, so it does not fence the node,
 *     but a restart must not forget it either. Not in the file while there are none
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

    /** A node that has not run yet. */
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

    /** Whether this node opened the epoch that it is in. */
    public boolean isFounder() {
        return foundings.stream().anyMatch(bootstrapRecord -> bootstrapRecord.epoch() == epoch);
    }

    /** Last index of the log when this node founded its epoch; 0 for a node that joined. */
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

    /** The highest epoch that this node belongs to or has heard of. */
    long highestEpoch() {
        return Math.max(
                epoch, ahead.stream().mapToLong(HigherEpochMember::epoch).max().orElse(0));
    }

    /** This directory as the only founder of a new epoch, without any earlier fence. */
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
