package io.raftkv.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.error.RaftError;
import io.raftkv.raft.OutcomeUnknownException;
import io.raftkv.raft.ProposalRejectedException;
import io.raftkv.raft.ProposalRejectionReason;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests how SOFAJRaft's errors are classified. A rejected proposal definitely had no effect, whereas one with an
 * unknown outcome may still commit. The messages are from {@code NodeImpl.executeApplyingTasks} and
 * {@code ClosureQueueImpl.clear} in version 1.4.1.
 */
final class JraftErrorMapperTest {
    @Test
    void shouldMapErrorsBeforeProposingToRejection() {
        assertThat(reason(RaftError.EPERM, "Is not leader.")).isEqualTo(ProposalRejectionReason.NOT_LEADER);
        assertThat(reason(RaftError.EBUSY, "Is transferring leadership."))
                .isEqualTo(ProposalRejectionReason.NOT_LEADER);
        assertThat(reason(RaftError.EBUSY, "Node is busy, has too many tasks"))
                .isEqualTo(ProposalRejectionReason.OVERLOADED);
        assertThat(reason(RaftError.ENODESHUTDOWN, "Node is shutting down."))
                .isEqualTo(ProposalRejectionReason.STOPPED);
    }

    @Test
    void shouldMapLostLeadershipToOutcomeUnknown() {
        assertThat(JraftErrorMapper.ofProposal(new Status(RaftError.EPERM, "Leader stepped down")))
                .isInstanceOf(OutcomeUnknownException.class);
    }

    @ParameterizedTest
    @EnumSource(
            value = RaftError.class,
            mode = EnumSource.Mode.EXCLUDE,
            names = {"EPERM", "EBUSY", "ENODESHUTDOWN"})
    void shouldMapOtherErrorsToOutcomeUnknown(RaftError error) {
        assertThat(JraftErrorMapper.ofProposal(new Status(error, "whatever")))
                .isInstanceOf(OutcomeUnknownException.class);
    }

    /** Despite its text, the second status means that too few members responded to the leader's heartbeats. */
    @Test
    void shouldNotTreatReadTimeoutAsNoLeader() {
        assertThat(JraftErrorMapper.ofRead(new Status(RaftError.ETIMEDOUT, "RPC exception")))
                .isInstanceOf(TimeoutException.class);
        assertThat(JraftErrorMapper.ofRead(
                        new Status(-1, "Fail to run ReadIndex task, maybe the leader stepped down.")))
                .isInstanceOf(TimeoutException.class);
        assertThat(JraftErrorMapper.ofRead(new Status(RaftError.EPERM, "No leader at term 3.")))
                .isInstanceOf(ProposalRejectedException.class);
    }

    @Test
    void shouldMapReadErrorsToTimeoutWhileLeaderIsNewOrTransferring() {
        String fresh = "ReadIndex request rejected because leader has not committed any log entry at its term";
        assertThat(JraftErrorMapper.ofRead(new Status(RaftError.EAGAIN, fresh))).isInstanceOf(TimeoutException.class);
        assertThat(JraftErrorMapper.ofRead(new Status(RaftError.EBUSY, "Is transferring leadership.")))
                .isInstanceOf(TimeoutException.class);
        assertThat(JraftErrorMapper.ofRead(
                        new Status(RaftError.EBUSY, "Node is busy, has too many read-index requests")))
                .isInstanceOf(ProposalRejectedException.class);
    }

    private static ProposalRejectionReason reason(RaftError error, String text) {
        return ((ProposalRejectedException) JraftErrorMapper.ofProposal(new Status(error, text))).reason();
    }

    /** These errors have no codes of their own, so this test must fail if a library upgrade rewords them. */
    @Test
    void shouldMatchErrorMessagesOfCurrentEngineVersion() throws IOException {
        assertThat(constants("closure/ClosureQueueImpl")).contains("Leader stepped down");
        assertThat(constants("core/NodeImpl")).contains("Is transferring leadership.");
    }

    private static String constants(String name) throws IOException {
        try (InputStream in = NodeImpl.class.getResourceAsStream("/com/alipay/sofa/jraft/" + name + ".class")) {
            return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
        }
    }
}
