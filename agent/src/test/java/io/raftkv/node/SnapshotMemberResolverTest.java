package io.raftkv.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.Mutation;
import io.raftkv.command.StateHeader;
import io.raftkv.node.cluster.MemberIntent;
import io.raftkv.node.cluster.MemberRecord;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.member.TestNodeDescriptions;
import io.raftkv.raft.GroupConfiguration;
import io.raftkv.raft.Membership;
import io.raftkv.raft.PeerAddress;
import io.raftkv.snapshot.SnapshotMember;
import io.raftkv.statemachine.ChangeSet;
import io.raftkv.statemachine.MemoryKeySpace;
import io.raftkv.statemachine.StoredValue;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that a snapshot lists exactly the members of the active Raft configuration. A member's ID and HTTP address come
 * from its replicated record. Without a record, its host name serves as its ID.
 */
final class SnapshotMemberResolverTest {
    private final MemoryKeySpace state = new MemoryKeySpace();
    private final ChangeSet changeSet = new ChangeSet();

    @Test
    void shouldListOnlyConfiguredMembers() {
        putMemberRecord("node1", "a:7000", "http://a:8080");
        putMemberRecord("gone", "d:7000", "http://d:8080");
        changeSet.putLocal(
                "membership",
                Bytes.wrap(GroupConfiguration.stable(new Membership(
                                List.of(new PeerAddress("a", 7000), new PeerAddress("b", 7000)),
                                List.of(new PeerAddress("c", 7000))))
                        .encode()));
        state.commit(changeSet, StateHeader.EMPTY);

        assertThat(SnapshotMemberResolver.of(state))
                .containsExactly(
                        new SnapshotMember("node1", "a:7000", "http://a:8080", "Voter"),
                        new SnapshotMember("b", "b:7000", null, "Voter"),
                        new SnapshotMember("c", "c:7000", null, "Nonvoter"));
    }

    @Test
    void shouldListNoMembersBeforeConfigurationIsRecorded() {
        putMemberRecord("node1", "a:7000", "http://a:8080");
        state.commit(changeSet, StateHeader.EMPTY);
        assertThat(SnapshotMemberResolver.of(state)).isEmpty();
    }

    private void putMemberRecord(String id, String address, String http) {
        Mutation.Put put = (Mutation.Put)
                MemberRecordCache.put(new MemberRecord(TestNodeDescriptions.at(id, address, http), MemberIntent.VOTER));
        changeSet.put(KeyNamespace.SYSTEM, put.key(), new StoredValue(1, put.value()));
    }
}
