package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.impl.core.NodeRequestProcessor;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import com.google.protobuf.Message;
import java.util.concurrent.Executor;

/**
 * Handles entries and heartbeats from the leader one after the other, and sends each answer as soon as it is ready.
 *
 * <p>The standard processor numbers the requests, and keeps an answer back until all earlier ones were sent. The
 * numbers start again with each connection. If a connection breaks, an answer that belongs to it is put among those of
 * the next connection. Nobody waits for its number there, so all answers after it are kept back. Heartbeats still work,
 * so the leader keeps leading, but it replicates nothing to this member for many minutes (sofa-jraft#648). Here this is
 * not needed: the leader itself puts the answers in order, by the number of its own request.
 */
final class AppendEntriesProcessor extends NodeRequestProcessor<AppendEntriesRequest> {
    private final DiskOperations diskOperations;

    /** @param executor with one thread, because requests must be handled in the order in which they were sent */
    AppendEntriesProcessor(Executor executor, DiskOperations diskOperations) {
        super(executor, AppendEntriesResponse.getDefaultInstance());
        this.diskOperations = diskOperations;
    }

    @Override
    protected Message processRequest0(RaftServerService service, AppendEntriesRequest request, RpcRequestClosure done) {
        if (request.getEntriesCount() > 0 && diskOperations.isStalled()) {
            // The leader resends entries after each timeout. All those requests would wait for the disk in the heap.
            return RpcFactoryHelper.responseFactory()
                    .newResponse(defaultResp(), RaftError.EBUSY, "the disk is stalled");
        }
        return service.handleAppendEntriesRequest(request, done);
    }

    @Override
    protected String getPeerId(AppendEntriesRequest request) {
        return request.getPeerId();
    }

    @Override
    protected String getGroupId(AppendEntriesRequest request) {
        return request.getGroupId();
    }

    @Override
    public String interest() {
        return AppendEntriesRequest.class.getName();
    }
}
