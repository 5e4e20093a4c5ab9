package io.raftkv.node.cluster;

import io.raftkv.api.cluster.ClusterRecord;
import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.api.cluster.Placement;
import io.raftkv.api.cluster.PlacementRecords;
import io.raftkv.api.cluster.PlacementRecords.ManualTransfer;
import io.raftkv.api.cluster.PlacementRecords.SwapAfter;
import io.raftkv.api.cluster.PlacementRecords.Zone;
import io.raftkv.api.cluster.VoterSwap;
import io.raftkv.command.Mutation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** Reads the {@link Placement} from the cluster records, and builds the leader's changes to them. Invalid records are ignored. */
public record PlacementStore(ClusterRecordCache records, MemberRecordCache directory) {
    /** Returns the placement of the current members, or empty if there are no such records. */
    public Optional<Placement> read() {
        if (records.list(PlacementRecords.PREFIX).isEmpty()) {
            return Optional.empty();
        }
        Map<String, String> zones = new TreeMap<>();
        List<String> spares = new ArrayList<>();
        for (MemberRecord member : members()) {
            zoneOf(member).ifPresent(zone -> zones.put(member.nodeId(), zone));
            if (member.intent() == MemberIntent.NONVOTER && isMarkedAsSpare(member.nodeId())) {
                spares.add(member.nodeId());
            }
        }
        long swapAfter = value(PlacementRecords.SWAP_AFTER, SwapAfter.class)
                .map(SwapAfter::ms)
                .filter(millis -> millis >= PlacementRecords.SWAP_AFTER_MIN.toMillis())
                .orElse(PlacementRecords.SWAP_AFTER_DEFAULT.toMillis());
        return Optional.of(new Placement(
                zones,
                spares,
                records.list(PlacementRecords.SPARE).keySet().stream()
                        .map(name -> name.substring(PlacementRecords.SPARE.length()))
                        .filter(id -> !directory.contents().members().containsKey(id))
                        .toList(),
                swapAfter,
                value(PlacementRecords.LEADER_ZONE, Zone.class).map(Zone::zone).orElse(null),
                value(PlacementRecords.SWAP, VoterSwap.class)
                        .filter(swap -> swap.voter() != null && swap.spare() != null)
                        .orElse(null),
                null,
                null));
    }

    public Map<String, PlacementRecords.Failures> failures() {
        return value(PlacementRecords.FAILURES, PlacementRecords.FailureCounts.class)
                .map(PlacementRecords.FailureCounts::members)
                .orElse(Map.of());
    }

    public boolean isManuallyChosen(long term) {
        return value(PlacementRecords.MANUAL_TRANSFER, ManualTransfer.class)
                .equals(Optional.of(new ManualTransfer(term)));
    }

    /** Lets a spare keep its role when it joins automatically, as every node does in a new epoch. */
    public JoinRequest withRole(JoinRequest request) {
        return Boolean.TRUE.equals(request.auto()) && isMarkedAsSpare(request.nodeId())
                ? request.asNonvoter()
                : request;
    }

    /** Returns the deletions of the spare records whose nodes an operator has made voters. */
    public List<Mutation> outdatedSpareRecords() {
        return members().stream()
                .filter(member -> member.intent() == MemberIntent.VOTER && isMarkedAsSpare(member.nodeId()))
                .map(member -> delete(PlacementRecords.SPARE + member.nodeId()))
                .toList();
    }

    /**
     * Returns the changes for an epoch's first entry. The bootstrap node always votes. If it was a spare, a former voter
     * takes over that role, so that the number of voters stays the same.
     */
    public List<Mutation> forNewEpoch(String bootstrapNode) {
        List<Mutation> changes = new ArrayList<>();
        for (String name :
                List.of(PlacementRecords.SWAP, PlacementRecords.MANUAL_TRANSFER, PlacementRecords.FAILURES)) {
            records.get(name).ifPresent(outdated -> changes.add(delete(name)));
        }
        Placement before = read().orElse(Placement.NONE);
        if (before.spares().contains(bootstrapNode)) {
            String zone = before.zones().get(bootstrapNode);
            directory.voters().stream()
                    .max(Comparator.comparing((String id) ->
                                    Objects.equals(zone, before.zones().get(id)))
                            .thenComparing(Comparator.naturalOrder()))
                    .ifPresent(voter -> changes.addAll(moveSpareRecord(bootstrapNode, voter)));
        }
        return changes;
    }

    public static List<Mutation> moveSpareRecord(String from, String to) {
        return List.of(delete(PlacementRecords.SPARE + from), put(PlacementRecords.SPARE + to, Map.of()));
    }

    public static Mutation put(String name, Object value) {
        return new Mutation.Put(
                ClusterRecordCache.key(name),
                SystemRecordCache.encode(new ClusterRecord<>(value, System.currentTimeMillis(), "cluster")));
    }

    public static Mutation delete(String name) {
        return new Mutation.Delete(ClusterRecordCache.key(name));
    }

    private List<MemberRecord> members() {
        return directory.contents().members().values().stream()
                .map(VersionedRecord::value)
                .toList();
    }

    private boolean isMarkedAsSpare(String nodeId) {
        return records.get(PlacementRecords.SPARE + nodeId).isPresent();
    }

    private Optional<String> zoneOf(MemberRecord member) {
        return value(PlacementRecords.ZONE + member.nodeId(), Zone.class)
                .filter(zone -> zone.address() == null || zone.address().equals(member.address()))
                .map(Zone::zone);
    }

    private <T> Optional<T> value(String name, Class<T> type) {
        return records.get(name).flatMap(record -> record.as(type)).map(ClusterRecord::value);
    }
}
