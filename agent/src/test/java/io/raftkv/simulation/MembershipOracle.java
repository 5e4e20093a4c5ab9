package io.raftkv.simulation;

import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.command.KeyNamespace;
import io.raftkv.node.cluster.MemberIntent;
import io.raftkv.node.cluster.MemberRecord;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.cluster.VersionedRecord;
import io.raftkv.statemachine.ChangeSet;
import io.raftkv.statemachine.KeySpaceReader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Tracks the membership that one group has committed. Unlike a node's view, this view never lags. */
final class MembershipOracle {
    private final MemberRecordCache records = new MemberRecordCache();
    private final Map<String, Long> removalIndexByInstance = new HashMap<>();
    private final Map<String, Long> joinIndexByUrl = new HashMap<>();
    private final Map<String, String> uncommittedJoinsByUrl = new HashMap<>();
    private List<MemberRecord> members = List.of();

    MembershipOracle(KeySpaceReader initialState) {
        records.load(initialState);
    }

    /** @param isOpen false for the entries that the group has inherited from an earlier epoch */
    void onCommitted(long index, ChangeSet changes, boolean isOpen) {
        changes.forEach((key, value) -> {
            if (key.space() == KeyNamespace.SYSTEM) {
                records.onApplied(key.key(), value);
            }
        });
        if (!isOpen) {
            return;
        }
        List<MemberRecord> before = members;
        members = records.contents().members().values().stream()
                .map(VersionedRecord::value)
                .toList();
        for (MemberRecord member : before) {
            if (member.instanceId() != null && withInstance(member.instanceId()).isEmpty()) {
                removalIndexByInstance.put(member.instanceId(), index);
            }
        }
        for (MemberRecord member : members) {
            if (before.stream().noneMatch(old -> old.nodeId().equals(member.nodeId()))) {
                joinIndexByUrl.put(member.http(), index);
                uncommittedJoinsByUrl.remove(member.http());
            }
        }
    }

    void onJoinRequested(JoinRequest request) {
        if (memberAt(request.http()).isEmpty()) {
            uncommittedJoinsByUrl.put(request.http(), request.nodeId());
        }
    }

    /** Returns whether the node is a member at the URL, or has a join in some log that may still be committed. */
    boolean mayBeMemberAt(String url, String nodeId) {
        return nodeId.equals(memberAt(url).map(MemberRecord::nodeId).orElse(uncommittedJoinsByUrl.get(url)));
    }

    List<MemberRecord> members() {
        return members;
    }

    /** Returns whether the data directory belongs to a member that is not being removed. */
    boolean isCurrent(String instanceId) {
        return withInstance(instanceId)
                .filter(member -> member.intent() != MemberIntent.LEAVING)
                .isPresent();
    }

    /** Returns whether the data directory is not a member's, because of a removal at or before the index. */
    boolean wasRemovedBy(String instanceId, long index) {
        return withInstance(instanceId).isEmpty()
                && removalIndexByInstance.getOrDefault(instanceId, Long.MAX_VALUE) <= index;
    }

    Optional<MemberRecord> memberAt(String url) {
        return members.stream().filter(member -> url.equals(member.http())).findFirst();
    }

    /** Returns the index of the latest join at the URL, or empty if the group never had a member there. */
    Optional<Long> joinIndexAt(String url) {
        return Optional.ofNullable(joinIndexByUrl.get(url));
    }

    private Optional<MemberRecord> withInstance(String instanceId) {
        return members.stream()
                .filter(member -> instanceId.equals(member.instanceId()))
                .findFirst();
    }
}
