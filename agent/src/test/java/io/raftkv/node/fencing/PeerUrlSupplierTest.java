package io.raftkv.node.fencing;

import static io.raftkv.node.cluster.HelloFixture.member;
import static io.raftkv.node.cluster.HelloFixture.removal;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.node.cluster.HelloFixture;
import io.raftkv.node.cluster.MemberIntent;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which peers a node contacts. Its records list node2 and node3, and its WAL adds node4. */
final class PeerUrlSupplierTest {
    private final HelloFixture node = new HelloFixture();
    private final PeerUrlSupplier urls = new PeerUrlSupplier(
            HelloFixture.SELF,
            node.directory,
            node.matchIndexes,
            List.of("http://configured:8080", HelloFixture.SELF.http()));

    @BeforeEach
    void logJoin() throws IOException {
        node.log(member("node4", "http://node4:8080", MemberIntent.VOTER));
        node.matchIndexes.scanWal(node.wal, 0);
    }

    @Test
    void shouldContactOnlyOtherMembersWithARecordedUrl() {
        node.record("node5", null, MemberIntent.VOTER);

        assertThat(urls.get()).containsExactlyInAnyOrder("http://node2:8080", "http://node3:8080");
    }

    @Test
    void shouldFallBackToTheConfigurationAndTheWalWithoutOtherMembers() {
        node.apply(removal("node2"));
        node.apply(removal("node3"));

        assertThat(urls.get()).containsExactlyInAnyOrder("http://configured:8080", "http://node4:8080");
    }

    @Test
    void shouldContactEveryMemberOnDiskBeforeTheEngineStarts() {
        assertThat(urls.beforeStart(Set.of("http://node5:8080", HelloFixture.SELF.http())))
                .containsExactlyInAnyOrder(
                        "http://node2:8080", "http://node3:8080", "http://node4:8080", "http://node5:8080");
    }
}
