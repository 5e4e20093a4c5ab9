package io.raftkv.node.bootstrap;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.raftkv.util.Check;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;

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
 * @param fence the strongest fence in {@code evidence}, or {@code null}. Files from before 1.6 have only this field
 *     and {@code ahead}
 * @param ahead the witnesses of a higher epoch in {@code evidence}. Omitted from the file if empty
 * @param evidence the reports that stop this node; see {@link #allEvidence}. Omitted from the file if empty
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
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<HigherEpochMember> ahead,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<FenceEvidence> evidence) {
    public StoredIdentity {
        Objects.requireNonNull(nodeId, "node ID");
        Objects.requireNonNull(address, "address");
        Objects.requireNonNull(instanceId, "instance ID");
        Objects.requireNonNull(clusterId, "cluster ID");
        Check.argument(bootCounter >= 0, "boot counter is negative: %s", bootCounter);
        Check.argument(epoch >= 1, "epochs start at 1: %s", epoch);
        foundings = List.copyOf(foundings);
        ahead = ahead == null ? List.of() : List.copyOf(ahead);
        evidence = evidence == null ? List.of() : List.copyOf(evidence);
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
                nodeId, address, raftEnabled, instanceId, 0, clusterId, epoch, foundings, null, List.of(), List.of());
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
        return with(bootCounter + 1, fence, ahead, evidence);
    }

    StoredIdentity withEvidence(List<FenceEvidence> all) {
        FenceRecord strongest = all.stream()
                .filter(each -> each.fence() != null)
                .max(Comparator.comparing(FenceEvidence::fence).thenComparingLong(FenceEvidence::epoch))
                .map(each -> new FenceRecord(each.fence(), each.epoch(), each.witness()))
                .orElse(null);
        List<HigherEpochMember> witnesses = all.stream()
                .filter(FenceEvidence::concernsEpoch)
                .map(each -> new HigherEpochMember(each.witness(), each.epoch()))
                .toList();
        return with(bootCounter, strongest, witnesses, all);
    }

    /** Returns the identity that the file's first checksum covers. */
    StoredIdentity withoutEvidence() {
        return with(bootCounter, fence, ahead, List.of());
    }

    private StoredIdentity with(
            long boots, FenceRecord newFence, List<HigherEpochMember> witnesses, List<FenceEvidence> reports) {
        return new StoredIdentity(
                nodeId,
                address,
                raftEnabled,
                instanceId,
                boots,
                clusterId,
                epoch,
                foundings,
                newFence,
                witnesses,
                reports);
    }

    /** Returns the evidence, or derives it if an earlier version wrote the file. Such a version's fence is confirmed. */
    public List<FenceEvidence> allEvidence() {
        return !evidence.isEmpty()
                ? evidence
                : Stream.concat(
                                Stream.ofNullable(fence)
                                        .map(old -> new FenceEvidence(
                                                old.kind(), old.toldBy(), null, old.epoch(), 0, true)),
                                ahead.stream()
                                        .map(old -> new FenceEvidence(null, old.nodeId(), null, old.epoch(), 0, false)))
                        .toList();
    }

    /** Returns the highest epoch that this node belongs to or has seen. */
    public long highestEpoch() {
        return allEvidence().stream().mapToLong(FenceEvidence::epoch).reduce(epoch, Math::max);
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
                List.of(),
                List.of());
    }
}
