package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;

/**
 * Warms up the code that sends and handles election messages. Its first run takes longer than an entire leadership
 * transfer, and would otherwise delay clients. The messages carry a stale term, so every version rejects them without
 * side effects (Raft paper, section 5.1).
 */
final class ElectionWarmup {
    private static final long STALE_TERM = -1;
    private static final int DEFAULT_TIMEOUT = -1;

    private ElectionWarmup() {}

    /** Sends the warm-up messages to a peer without waiting for responses. */
    static void warmUp(NodeImpl node, PeerId peer) {
        String self = node.getNodeId().getPeerId().toString();
        RequestVoteRequest vote = RequestVoteRequest.newBuilder()
                .setGroupId(node.getGroupId())
                .setServerId(self)
                .setPeerId(peer.toString())
                .setTerm(STALE_TERM)
                .setLastLogIndex(0)
                .setLastLogTerm(0)
                .setPreVote(false)
                .build();
        TimeoutNowRequest timeoutNow = TimeoutNowRequest.newBuilder()
                .setGroupId(node.getGroupId())
                .setServerId(self)
                .setPeerId(peer.toString())
                .setTerm(STALE_TERM)
                .build();
        node.getRpcService().requestVote(peer.getEndpoint(), vote, null);
        node.getRpcService().timeoutNow(peer.getEndpoint(), timeoutNow, DEFAULT_TIMEOUT, null);
        // A leader reads responses by reflection. No stale entries are sent, because the peer would log a warning.
        AppendEntriesResponse.getDefaultInstance().getAllFields();
    }
}
