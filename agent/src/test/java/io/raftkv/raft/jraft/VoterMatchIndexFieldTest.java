package io.raftkv.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/**
 * A vote request carries the index that the voter is known to have acknowledged. A voter with a shorter log has lost
 * entries, so it must not vote.
 */
final class VoterMatchIndexFieldTest {
    private static final RequestVoteRequest REQUEST = RequestVoteRequest.newBuilder()
            .setGroupId("group")
            .setServerId("127.0.0.1:7001")
            .setPeerId("127.0.0.1:7002")
            .setTerm(4)
            .setLastLogTerm(3)
            .setLastLogIndex(20)
            .setPreVote(false)
            .build();

    @Test
    void shouldRoundTripMatchIndexInVoteRequest() throws InvalidProtocolBufferException {
        byte[] sent = VoterMatchIndexField.withMatchIndex(12, REQUEST).toByteArray();

        assertThat(VoterMatchIndexField.read(RequestVoteRequest.parseFrom(sent)))
                .isEqualTo(12);
        assertThat(VoterMatchIndexField.read(REQUEST)).isZero();
    }

    @Test
    void shouldWithholdVoteWhenVoterHasLostLogEntries() {
        VoteRequestProcessor voter = new VoteRequestProcessor(Runnable::run, () -> new LogId(11, 3), new AtomicLong());

        RequestVoteResponse response = (RequestVoteResponse)
                voter.processRequest0(null, VoterMatchIndexField.withMatchIndex(12, REQUEST), null);

        assertThat(response.getGranted()).isFalse();
        assertThat(response.getTerm()).isEqualTo(4);
        RequestVoteRequest preVote = REQUEST.toBuilder().setPreVote(true).build();
        assertThat(((RequestVoteResponse)
                                voter.processRequest0(null, VoterMatchIndexField.withMatchIndex(12, preVote), null))
                        .getTerm())
                .as("a pre-vote names the next term, and the response must not exceed the current one")
                .isEqualTo(3);
    }
}
