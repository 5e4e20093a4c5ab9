package io.raftkv.node.member;

import io.raftkv.api.cluster.PeerHello;
import io.raftkv.node.cluster.MemberRecord;
import io.raftkv.node.cluster.MemberRecords;
import io.raftkv.node.cluster.VersionedRecord;

/**
 * A hello that waits for the reconciler's next pass.
 *
 * @param recordRevision the revision of the sender's member record when the hello arrived, or 0 if there was no record
 */
record QueuedHello(PeerHello hello, long recordRevision) {
    static QueuedHello of(PeerHello hello, MemberRecords records) {
        VersionedRecord<MemberRecord> sender = records.members().get(hello.nodeId());
        return new QueuedHello(hello, sender == null ? 0 : sender.revision());
    }

    /**
     * Checks whether the hello comes from the member's data directory. A record without an instance ID accepts only a
     * later hello, because the node may have been removed, wiped and added again since an earlier one.
     */
    boolean isFrom(VersionedRecord<MemberRecord> member) {
        String instanceId = member.value().instanceId();
        return instanceId == null ? recordRevision == member.revision() : instanceId.equals(hello.instanceId());
    }
}
