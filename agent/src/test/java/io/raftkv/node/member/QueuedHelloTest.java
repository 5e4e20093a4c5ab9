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

final class QueuedHelloTest {
    private final MemberRecordCache members = new MemberRecordCache();

    @Test
    void shouldNotAssignOldInstanceToMemberThatWasAddedAgain() {
        record("old", 1);
        QueuedHello beforeRemoval = helloFrom("old");

        VersionedRecord<MemberRecord> addedAgain = record(null, 5);

        assertThat(beforeRemoval.isFrom(addedAgain)).isFalse();
        assertThat(helloFrom("new").isFrom(addedAgain)).isTrue();
    }

    @Test
    void shouldMatchRecordedInstanceAtAnyRevision() {
        record("old", 1);
        QueuedHello queued = helloFrom("old");

        assertThat(queued.isFrom(record("old", 2))).isTrue();
        assertThat(queued.isFrom(record("new", 3))).isFalse();
    }

    private QueuedHello helloFrom(String instanceId) {
        return QueuedHello.of(HelloFixture.from("node2").instance(instanceId).hello(), members.contents());
    }

    private VersionedRecord<MemberRecord> record(String instanceId, long revision) {
        NodeDescription node = new NodeDescription("node2", "node2:7000", null, instanceId, 0, null, null);
        Mutation.Put put = (Mutation.Put) MemberRecordCache.put(new MemberRecord(node, MemberIntent.VOTER));
        members.onApplied(put.key(), new StoredValue(revision, put.value()));
        return members.contents().members().get("node2");
    }
}
