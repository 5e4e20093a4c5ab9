package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;

/**
 * Runs the code that an election sends and answers its messages with. The first time takes longer than a whole hand-over,
 * and no client should wait for that. The messages are of a term that is over for everybody, so every version refuses them
 * and changes nothing (Raft paper, section 5.1).
 */
final class ElectionWarmup {
    private static final long STALE_TERM = -1;
    private static final int DEFAULT_TIMEOUT = -1;

    private ElectionWarmup() {}

    /** Does not wait for the answers. */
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
        // A leader reads answers by reflection. Stale entries would be a warning in the other's log, so none are sent.
        AppendEntriesResponse.getDefaultInstance().getAllFields();
    }
}
