package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import com.alipay.sofa.jraft.rpc.impl.core.InstallSnapshotRequestProcessor;
import com.google.protobuf.Message;
import java.util.concurrent.Executor;

/**
 * Handles a leader's InstallSnapshot requests, and acknowledges stale snapshots without downloading them.
 *
 * <p>After lost responses, a leader may underestimate a member's progress. The engine would download the snapshot and
 * reject it as stale, repeatedly, until the leader takes a new snapshot. Applied entries are committed, so the member
 * already has the snapshot's content. It reports success, and the leader continues with the subsequent entries.
 */
final class InstallSnapshotProcessor extends InstallSnapshotRequestProcessor {
    InstallSnapshotProcessor(Executor executor) {
        super(executor);
    }

    @Override
    public Message processRequest0(RaftServerService service, InstallSnapshotRequest request, RpcRequestClosure done) {
        Node node = (Node) service;
        // Use the engine's index, because the state can be ahead of the log that the leader would continue.
        if (!node.getNodeState().isActive()
                || node.getLastAppliedLogIndex() <= request.getMeta().getLastIncludedIndex()) {
            return super.processRequest0(service, request, done);
        }
        return InstallSnapshotResponse.newBuilder()
                .setTerm(request.getTerm())
                .setSuccess(true)
                .build();
    }
}
