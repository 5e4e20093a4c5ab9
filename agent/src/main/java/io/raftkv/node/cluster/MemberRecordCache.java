package io.raftkv.node.cluster;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.Mutation;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.StoredValue;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Caches the member records and tombstones in this node's applied state. Readers see an immutable copy and never block;
 * the apply thread replaces the copy.
 */
public final class MemberRecordCache implements SystemRecordCache {
    private static final String MEMBER_PREFIX = "member/";
    private static final String TOMBSTONE_PREFIX = "tombstone/";

    private volatile MemberRecords memberRecords = new MemberRecords(Map.of(), Map.of());

    public MemberRecords contents() {
        return memberRecords;
    }

    /** Returns a cache with the same records, which changes independently. */
    public MemberRecordCache copy() {
        MemberRecordCache copy = new MemberRecordCache();
        copy.memberRecords = memberRecords;
        return copy;
    }

    /** Returns the IDs of the members that are voters or are about to be promoted. */
    public Set<String> voters() {
        return memberRecords.members().values().stream()
                .map(VersionedRecord::value)
                .filter(member -> member.intent() != MemberIntent.NONVOTER)
                .map(MemberRecord::nodeId)
                .collect(Collectors.toSet());
    }

    /** Returns whether this data directory's join, or its later removal, has been applied on this node. */
    public boolean hasRecordOf(NodeIdentity self) {
        MemberRecords now = memberRecords;
        VersionedRecord<MemberRecord> member = now.members().get(self.nodeId());
        VersionedRecord<MemberTombstone> tombstone = now.tombstones().get(self.nodeId());
        return member != null && self.instanceId().equals(member.value().instanceId())
                || tombstone != null
                        && self.instanceId().equals(tombstone.value().instanceId());
    }

    @Override
    public synchronized void load(KeySpaceReader reader) {
        Map<String, VersionedRecord<MemberRecord>> members = new TreeMap<>();
        Map<String, VersionedRecord<MemberTombstone>> tombstones = new TreeMap<>();
        reader.scan(KeyNamespace.SYSTEM, KeyRange.prefix(Bytes.utf8(MEMBER_PREFIX)), false, (key, value) -> {
            members.put(idOf(key, MEMBER_PREFIX), SystemRecordCache.decode(value, MemberRecord.class));
            return true;
        });
        reader.scan(KeyNamespace.SYSTEM, KeyRange.prefix(Bytes.utf8(TOMBSTONE_PREFIX)), false, (key, value) -> {
            tombstones.put(idOf(key, TOMBSTONE_PREFIX), SystemRecordCache.decode(value, MemberTombstone.class));
            return true;
        });
        memberRecords = new MemberRecords(members, tombstones);
    }

    @Override
    public synchronized void onApplied(Bytes key, StoredValue value) {
        if (isMemberKey(key)) {
            Map<String, VersionedRecord<MemberRecord>> members = new TreeMap<>(memberRecords.members());
            applyChange(idOf(key, MEMBER_PREFIX), value, MemberRecord.class, members);
            memberRecords = new MemberRecords(members, memberRecords.tombstones());
        } else if (key.startsWith(Bytes.utf8(TOMBSTONE_PREFIX))) {
            Map<String, VersionedRecord<MemberTombstone>> tombstones = new TreeMap<>(memberRecords.tombstones());
            applyChange(idOf(key, TOMBSTONE_PREFIX), value, MemberTombstone.class, tombstones);
            memberRecords = new MemberRecords(memberRecords.members(), tombstones);
        }
    }

    public static Mutation put(MemberRecord member) {
        return new Mutation.Put(memberKey(member.nodeId()), SystemRecordCache.encode(member));
    }

    public static Mutation put(MemberTombstone tombstone) {
        return new Mutation.Put(tombstoneKey(tombstone.nodeId()), SystemRecordCache.encode(tombstone));
    }

    public static Mutation delete(String nodeId) {
        return new Mutation.Delete(memberKey(nodeId));
    }

    public static Mutation deleteTombstone(String nodeId) {
        return new Mutation.Delete(tombstoneKey(nodeId));
    }

    public static Bytes memberKey(String nodeId) {
        return Bytes.utf8(MEMBER_PREFIX + nodeId);
    }

    public static boolean isMemberKey(Bytes key) {
        return key.startsWith(Bytes.utf8(MEMBER_PREFIX));
    }

    static Bytes tombstoneKey(String nodeId) {
        return Bytes.utf8(TOMBSTONE_PREFIX + nodeId);
    }

    private static <T> void applyChange(
            String id, StoredValue value, Class<T> type, Map<String, VersionedRecord<T>> into) {
        if (value == null) {
            into.remove(id);
        } else {
            into.put(id, SystemRecordCache.decode(value, type));
        }
    }

    private static String idOf(Bytes key, String prefix) {
        return key.toUtf8().substring(prefix.length());
    }
}
