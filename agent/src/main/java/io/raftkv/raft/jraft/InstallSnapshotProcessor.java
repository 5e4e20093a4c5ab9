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
 * Answers a leader that sends its snapshot.
 *
 * <p>A leader whose answers were lost may think a member further behind than it is. The engine would fetch the snapshot, refuse it
 * as stale, and get the same one again, until the leader makes its next. But what a member has applied is committed, so it has all
 * that the snapshot holds. It says so, and the leader goes on with the entries after it.
 */
final class InstallSnapshotProcessor extends InstallSnapshotRequestProcessor {
    InstallSnapshotProcessor(Executor executor) {
        super(executor);
    }

    @Override
    public Message processRequest0(RaftServerService service, InstallSnapshotRequest request, RpcRequestClosure done) {
        Node node = (Node) service;
        // The engine's index, not the state's: a state can be ahead of the log that the leader would continue.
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
