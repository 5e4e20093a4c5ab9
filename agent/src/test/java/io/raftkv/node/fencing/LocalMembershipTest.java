package io.raftkv.node.fencing;

import static io.raftkv.node.cluster.HelloFixture.member;
import static io.raftkv.node.cluster.HelloFixture.removal;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.cluster.LoggedMembers;
import io.raftkv.node.cluster.HelloFixture;
import io.raftkv.node.cluster.MemberIntent;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Tests the member list that a node sends to a fenced peer. */
final class LocalMembershipTest {
    private final HelloFixture node = new HelloFixture();

    @Test
    void shouldListTheMembersAtTheEndOfTheWal() throws IOException {
        node.log(member("node4", "http://node4:8080", MemberIntent.VOTER));
        node.log(removal("node2"));

        LoggedMembers members = node.membership.members().orElseThrow();

        assertThat(members.index()).isEqualTo(2);
        assertThat(members.idsByUrl().values()).containsExactlyInAnyOrder("node1", "node3", "node4");
    }

    @Test
    void shouldReportTheSnapshotsTermWhileTheWalIsEmpty() throws IOException {
        node.wal.reset(11);
        node.appliedIndex = 10;

        LoggedMembers members = node.membership.members().orElseThrow();

        assertThat(members.term()).isEqualTo(1);
        assertThat(members.index()).isEqualTo(10);
    }

    @Test
    void shouldListNoMembersIfTheWalWasClosedBeforeItWasRead() throws IOException {
        node.log(removal("node2"));
        node.wal.close();

        assertThat(node.membership.members()).isEmpty();
    }
}
