package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.impl.core.RequestVoteRequestProcessor;
import com.google.protobuf.Message;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles vote and pre-vote requests (Raft thesis, section 9.6).
 *
 * <p>The engine denies a pre-vote to a candidate outside its configuration. However, a voter that was down during a
 * member replacement learns of the new member only from a leader's log. If the leader has since died, the new member
 * may be the only electable node, and would be denied forever. This processor therefore grants a pre-vote whenever it
 * could grant the vote, which does not depend on the configuration. A node that has a leader still denies it.
 *
 * <p>A member that has lost part of its log denies its vote if the request reveals the loss (see
 * {@link VoterMatchIndexField}).
 */
final class VoteRequestProcessor extends RequestVoteRequestProcessor {
    private static final Logger LOG = LoggerFactory.getLogger(VoteRequestProcessor.class);

    private final Supplier<LogId> lastEntry;
    private final AtomicLong voteGrantedNanos;
    private final AtomicLong lastLoggedIndex = new AtomicLong();

    /**
     * Creates the processor.
     *
     * @param lastEntry supplies this member's last log entry; may be slightly stale, because a pre-vote is not binding
     * @param voteGrantedNanos set to the current time whenever this member grants a vote or pre-vote
     */
    VoteRequestProcessor(Executor executor, Supplier<LogId> lastEntry, AtomicLong voteGrantedNanos) {
        super(executor);
        this.voteGrantedNanos = voteGrantedNanos;
        this.lastEntry = lastEntry;
    }

    @Override
    public Message processRequest0(RaftServerService service, RequestVoteRequest request, RpcRequestClosure done) {
        if (hasLostEntries(request)) {
            // A pre-vote carries the next term. A response above the candidate's current term would make it step down.
            return RequestVoteResponse.newBuilder()
                    .setTerm(request.getPreVote() ? request.getTerm() - 1 : request.getTerm())
                    .setGranted(false)
                    .build();
        }
        Message engineResponse = reconsiderPreVote(service, request, super.processRequest0(service, request, done));
        if (engineResponse instanceof RequestVoteResponse response && response.getGranted()) {
            voteGrantedNanos.set(System.nanoTime());
        }
        return engineResponse;
    }

    private Message reconsiderPreVote(RaftServerService service, RequestVoteRequest request, Message engineResponse) {
        boolean refused = request.getPreVote()
                && engineResponse instanceof RequestVoteResponse response
                && !response.getGranted()
                && !response.hasErrorResponse();
        return refused && couldVoteFor((NodeImpl) service, request, (RequestVoteResponse) engineResponse)
                ? ((RequestVoteResponse) engineResponse)
                        .toBuilder().setGranted(true).build()
                : engineResponse;
    }

    private boolean hasLostEntries(RequestVoteRequest request) {
        long knownMatchIndex = VoterMatchIndexField.read(request);
        long lastIndex = lastEntry.get().getIndex();
        if (knownMatchIndex <= lastIndex) {
            return false;
        }
        if (lastLoggedIndex.getAndSet(knownMatchIndex) != knownMatchIndex) {
            LOG.error(
                    "vote refused: this node's log ends at {}, but the candidate's log says that it had"
                            + " reached {}. This node has a stale data directory. Remedy: remove this node, and"
                            + " let it join again (raftkvctl runbook show join) candidate={}",
                    lastIndex,
                    knownMatchIndex,
                    request.getServerId());
        }
        return true;
    }

    private boolean couldVoteFor(NodeImpl node, RequestVoteRequest request, RequestVoteResponse engineResponse) {
        return !node.getCurrentConf().contains(PeerId.parsePeer(request.getServerId()))
                && node.getNodeState() == State.STATE_FOLLOWER
                && node.getLeaderId() == null
                && request.getTerm() >= engineResponse.getTerm()
                && new LogId(request.getLastLogIndex(), request.getLastLogTerm()).compareTo(lastEntry.get()) >= 0;
    }
}
