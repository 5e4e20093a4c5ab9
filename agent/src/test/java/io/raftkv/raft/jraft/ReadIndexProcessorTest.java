package io.raftkv.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A follower's ReadIndex request carries its term, which confirms the leader just as a heartbeat response would. The
 * leader may therefore skip its round of heartbeats if it forms a quorum with that follower.
 */
final class ReadIndexProcessorTest {
    private static final long LEADER_TERM = 7;

    /** The leader is {@code a}. */
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "voter of three, b, 7, a b c, true",
        "voter of two, b, 7, a b, true",
        "voter of four, b, 7, a b c d, false",
        "later term, b, 8, a b c, false",
        "earlier term, b, 6, a b c, false",
        "older version without a term, b, 0, a b c, false",
        "nonvoter, d, 7, a b c, false",
        "leader that is being removed, b, 7, b c d, false",
        "request relayed back to the leader, a, 7, a b c, false"
    })
    void shouldSkipHeartbeatsOnlyForQuorumInLeadersTerm(
            String name, String reader, long term, String voters, boolean expected) {
        ReadIndexRequest request = ReadIndexRequest.newBuilder()
                .setGroupId("group")
                .setServerId(reader + ":1")
                .setPeerId("a:1")
                .setUnknownFields(ExtensionField.READER_TERM.of(term))
                .build();
        List<PeerId> peers =
                Stream.of(voters.split(" ")).map(host -> new PeerId(host, 1)).toList();

        assertThat(ReadIndexProcessor.confirmsLeader(request, LEADER_TERM, peers))
                .as(name)
                .isEqualTo(expected);
    }
}
