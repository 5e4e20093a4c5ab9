package io.raftkv.node.cluster;

import java.util.Map;
import java.util.Optional;

/** Records and tombstones by node id, in the order of the ids. */
public record MemberRecords(
        Map<String, VersionedRecord<MemberRecord>> members, Map<String, VersionedRecord<MemberTombstone>> tombstones) {
    /** The member with this id, or with this Raft address. */
    public Optional<VersionedRecord<MemberRecord>> find(String idOrAddress) {
        VersionedRecord<MemberRecord> byId = members.get(idOrAddress);
        return byId != null ? Optional.of(byId) : byAddress(idOrAddress);
    }

    public Optional<VersionedRecord<MemberRecord>> byAddress(String address) {
        return members.values().stream()
                .filter(member -> member.value().address().equals(address))
                .findFirst();
    }
}
