package io.raftkv.node.cluster;

import java.util.Map;
import java.util.Optional;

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
}
