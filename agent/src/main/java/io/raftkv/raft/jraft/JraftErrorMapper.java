package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import io.raftkv.raft.MembershipChangeException;
import io.raftkv.raft.OutcomeUnknownException;
import io.raftkv.raft.ProposalRejectedException;
import io.raftkv.raft.ProposalRejectionReason;
import java.util.concurrent.TimeoutException;

/**
 * What the engine's error codes say about the effect of a request. The engine uses EPERM both for "not the leader",
 * when nothing was proposed, and for "leader stepped down", when the entry may still be committed. It uses EBUSY both
 * for a full queue and for a leader that is handing over. Only the text distinguishes them. Every error that is not known to be harmless counts as an unknown outcome.
 */
final class JraftErrorMapper {
    private static final String STEPPED_DOWN = "stepped down";
    private static final String TRANSFERRING = "transferring leadership";

    private JraftErrorMapper() {}

    static RuntimeException ofProposal(Status status) {
        return switch (status.getRaftError()) {
            // While it hands over, nobody leads: the request can wait for the next leader.
            case EBUSY ->
                new ProposalRejectedException(
                        messageContains(status, TRANSFERRING)
                                ? ProposalRejectionReason.NOT_LEADER
                                : ProposalRejectionReason.OVERLOADED,
                        status.getErrorMsg());
            case ENODESHUTDOWN -> new ProposalRejectedException(ProposalRejectionReason.STOPPED, status.getErrorMsg());
            case EPERM ->
                messageContains(status, STEPPED_DOWN)
                        ? unknown(status)
                        : new ProposalRejectedException(ProposalRejectionReason.NOT_LEADER, status.getErrorMsg());
            default -> unknown(status);
        };
    }

    /**
     * A read changes nothing, so every failure is a rejection, or only says that there is no answer yet. The engine has
     * no code for heartbeats that too few members answered. With EAGAIN a new leader says that it has not committed
     * anything so far.
     */
    static Exception ofRead(Status status) {
        return switch (status.getRaftError()) {
            case ETIMEDOUT, UNKNOWN, EAGAIN -> new TimeoutException(describe(status));
            case EBUSY ->
                messageContains(status, TRANSFERRING)
                        ? new TimeoutException(describe(status))
                        : new ProposalRejectedException(ProposalRejectionReason.OVERLOADED, status.getErrorMsg());
            case ENODESHUTDOWN, EHOSTDOWN, ESTOP ->
                new ProposalRejectedException(ProposalRejectionReason.STOPPED, status.getErrorMsg());
            default -> new ProposalRejectedException(ProposalRejectionReason.NOT_LEADER, status.getErrorMsg());
        };
    }

    static RuntimeException ofMembershipChange(Status status) {
        return switch (status.getRaftError()) {
            case EBUSY -> new ProposalRejectedException(ProposalRejectionReason.OVERLOADED, status.getErrorMsg());
            case ENODESHUTDOWN -> new ProposalRejectedException(ProposalRejectionReason.STOPPED, status.getErrorMsg());
            case EPERM ->
                messageContains(status, STEPPED_DOWN)
                        ? unknown(status)
                        : new ProposalRejectedException(ProposalRejectionReason.NOT_LEADER, status.getErrorMsg());
            default -> new MembershipChangeException(describe(status));
        };
    }

    static String describe(Status status) {
        RaftError error = status.getRaftError();
        return error + (status.getErrorMsg() == null ? "" : ": " + status.getErrorMsg());
    }

    private static boolean messageContains(Status status, String text) {
        return status.getErrorMsg() != null && status.getErrorMsg().contains(text);
    }

    private static RuntimeException unknown(Status status) {
        return new OutcomeUnknownException(describe(status));
    }
}
