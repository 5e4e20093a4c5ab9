package io.raftkv.node.fencing;

import static io.raftkv.node.cluster.HelloFixture.member;
import static io.raftkv.node.cluster.HelloFixture.removal;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.command.KeyNamespace;
import io.raftkv.node.cluster.HelloFixture;
import io.raftkv.node.cluster.MemberIntent;
import io.raftkv.node.cluster.MemberRecord;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * The leader records how much of the log each member has fsynced, so that a member that later has less can be fenced as
 * a stale copy. A starting node scans its WAL for the latest such record, and for the URLs of the members that it can
 * ask about its own data. In the fixture, the data directory of {@code nodeN} has the instance ID {@code i-nodeN}.
 */
final class MatchIndexCacheTest {
    private final HelloFixture node = new HelloFixture();

    @Test
    void shouldNotCreditAMemberWithTheMatchIndexOfItsPreviousDataDirectory() throws IOException {
        node.log(MatchIndexCache.put(new MatchIndexes(
                9,
                List.of(
                        new MemberMatchIndex("node2:7000", null, "i-node2", 9),
                        new MemberMatchIndex("node3:7000", null, "predecessor", 9)))));
        node.matchIndexes.scanWal(node.wal, 0);

        assertThat(node.matchIndexes.matchIndexOf(recordOf("node2"))).isEqualTo(9);
        assertThat(node.matchIndexes.matchIndexOf(recordOf("node3"))).isZero();
    }

    @Test
    void shouldTakeUrlsOnlyFromUnappliedMemberRecords() throws IOException {
        node.log(member("applied", "http://applied:8080", MemberIntent.VOTER));
        node.log(member("node4", "http://node4:8080", MemberIntent.VOTER));
        node.log(removal("node3"));
        node.log(KeyNamespace.DATA, member("client", "http://client:8080", MemberIntent.VOTER));

        long appliedIndex = 1;
        node.matchIndexes.scanWal(node.wal, appliedIndex);

        assertThat(node.matchIndexes.urls()).containsExactly("http://node4:8080");
    }

    private MemberRecord recordOf(String id) {
        return node.directory.contents().members().get(id).value();
    }
}
