package io.raftkv.node.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.node.NodeDescription;
import io.raftkv.command.Mutation;
import io.raftkv.node.cluster.HelloFixture;
import io.raftkv.node.cluster.MemberIntent;
import io.raftkv.node.cluster.MemberRecord;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.cluster.VersionedRecord;
import io.raftkv.statemachine.StoredValue;
import org.junit.jupiter.api.Test;

/**
 * A hello waits in a queue before the leader uses it to update the sender's member record. Meanwhile, the member may
 * have been removed and added again with a new data directory, and thus a new instance ID.
 */
final class QueuedHelloTest {
    private final MemberRecordCache members = new MemberRecordCache();

    @Test
    void shouldNotAssignOldInstanceToMemberThatWasAddedAgain() {
        applyRecord("old", 1);
        QueuedHello beforeRemoval = helloFrom("old");

        VersionedRecord<MemberRecord> addedAgain = applyRecord(null, 5);

        assertThat(beforeRemoval.isFrom(addedAgain)).isFalse();
        assertThat(helloFrom("new").isFrom(addedAgain)).isTrue();
    }

    @Test
    void shouldMatchRecordedInstanceAtAnyRevision() {
        applyRecord("old", 1);
        QueuedHello queued = helloFrom("old");

        assertThat(queued.isFrom(applyRecord("old", 2))).isTrue();
        assertThat(queued.isFrom(applyRecord("new", 3))).isFalse();
    }

    private QueuedHello helloFrom(String instanceId) {
        return QueuedHello.of(HelloFixture.from("node2").instance(instanceId).hello(), members.contents());
    }

    private VersionedRecord<MemberRecord> applyRecord(String instanceId, long revision) {
        NodeDescription node = new NodeDescription("node2", "node2:7000", null, instanceId, 0, null, null);
        Mutation.Put put = (Mutation.Put) MemberRecordCache.put(new MemberRecord(node, MemberIntent.VOTER));
        members.onApplied(put.key(), new StoredValue(revision, put.value()));
        return members.contents().members().get("node2");
    }
}
