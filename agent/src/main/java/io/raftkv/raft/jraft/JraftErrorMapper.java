package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import io.raftkv.raft.MembershipChangeException;
import io.raftkv.raft.OutcomeUnknownException;
import io.raftkv.raft.ProposalRejectedException;
import io.raftkv.raft.ProposalRejectionReason;
import java.util.concurrent.TimeoutException;

/**
 * Maps the engine's status codes to exceptions that state whether a request had an effect. The engine uses EPERM both
 * for "not the leader", when nothing was proposed, and for "leader stepped down", when the entry may still commit. It
 * uses EBUSY both for a full queue and for a leadership transfer. Only the message distinguishes them. Any error that
 * is not known to be harmless is an unknown outcome.
 */
final class JraftErrorMapper {
    private static final String STEPPED_DOWN = "stepped down";
    private static final String TRANSFERRING = "transferring leadership";

    private JraftErrorMapper() {}

    static RuntimeException ofProposal(Status status) {
        return switch (status.getRaftError()) {
            // There is no leader during a transfer, so the request can wait for the next leader.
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
     * Maps a failed read to a rejection or a timeout, because reads have no side effects. The engine has no code for a
     * heartbeat round that missed quorum. EAGAIN means that a new leader has not yet committed an entry.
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
