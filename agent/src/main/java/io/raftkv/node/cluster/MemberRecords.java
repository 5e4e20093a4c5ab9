package io.raftkv.node.cluster;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.cluster.MinimumVersion;
import io.raftkv.api.cluster.RecordedMatchIndex;
import io.raftkv.api.cluster.RecordedPeerState;
import io.raftkv.api.node.NodeDescription;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** An immutable view of the member records and tombstones, sorted by node ID. */
public record MemberRecords(
        Map<String, VersionedRecord<MemberRecord>> members, Map<String, VersionedRecord<MemberTombstone>> tombstones) {
    /** Finds a member by node ID or Raft address. */
    public Optional<VersionedRecord<MemberRecord>> find(String idOrAddress) {
        VersionedRecord<MemberRecord> byId = members.get(idOrAddress);
        return byId != null ? Optional.of(byId) : byAddress(idOrAddress);
    }

    public Optional<VersionedRecord<MemberRecord>> byAddress(String address) {
        return members.values().stream()
                .filter(member -> member.value().address().equals(address))
                .findFirst();
    }

    /**
     * Returns the record of a node. A leaving member is not reported as removed, because it would stop, and the change of
     * the configuration would lack its vote.
     */
    public RecordedPeerState stateOf(String nodeId, RecordedMatchIndex reached) {
        VersionedRecord<MemberRecord> member = members.get(nodeId);
        if (member != null) {
            return new RecordedPeerState(
                    member.value().instanceId(), member.value().bootId(), false, reached);
        }
        VersionedRecord<MemberTombstone> tombstone = tombstones.get(nodeId);
        return new RecordedPeerState(
                tombstone == null ? null : tombstone.value().instanceId(), null, tombstone != null, reached);
    }

    /**
     * Returns the error for a write in a format version that a member cannot read. Only a member that is older than the
     * {@link MinimumVersion} causes this error. A stopped member counts too, because it will read the log when it returns.
     */
    public Optional<ApiException> writeRejection(String format, int version) {
        for (VersionedRecord<MemberRecord> member : members.values()) {
            NodeDescription node = member.value().node();
            // A node that an operator has added is checked when its agent asks to join.
            if (node.version() != null && node.reads().newest(format) < version) {
                return Optional.of(new ApiException(
                        ErrorCode.NOT_SUPPORTED,
                        node.nodeId() + " runs raftkv-agent " + node.version() + ", which could not read this write."
                                + " Remedy: on that node, " + MinimumVersion.REMEDY + ", or remove the node"));
            }
        }
        return Optional.empty();
    }

    /** Throws the {@link #writeRejection}, if there is one. */
    public void requireReadable(String format, int version) {
        writeRejection(format, version).ifPresent(rejection -> {
            throw rejection;
        });
    }

    /** Returns the members' IDs by their verified base URLs. */
    public Map<String, String> idsByUrl() {
        return members.values().stream()
                .map(VersionedRecord::value)
                .filter(member -> member.http() != null)
                .collect(Collectors.toMap(MemberRecord::http, MemberRecord::nodeId, (first, second) -> first));
    }
}
