package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import com.alipay.sofa.jraft.rpc.impl.core.ReadIndexRequestProcessor;
import com.google.protobuf.Message;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Lock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Handles followers' ReadIndex requests (Raft thesis, section 6.4).
 *
 * <p>The leader must confirm that a quorum was still in its term at some time after the read began. The request carries
 * the follower's term, which proves as much as that follower's response to a heartbeat. With up to three voters, the
 * leader and a voting follower are a quorum, so the round of heartbeats is skipped. No clock is involved in this proof.
 */
final class ReadIndexProcessor extends ReadIndexRequestProcessor {
    private static final int VOTERS_MAX = 3;

    private final CommitNotifier commitNotifier;
    private final LongSupplier currentTerm;
    private final Supplier<Lock> engineLock;

    /** @param engineLock supplies the engine's read lock, or {@code null} while the engine is starting */
    ReadIndexProcessor(
            Executor executor, CommitNotifier commitNotifier, LongSupplier currentTerm, Supplier<Lock> engineLock) {
        super(executor);
        this.commitNotifier = commitNotifier;
        this.currentTerm = currentTerm;
        this.engineLock = engineLock;
    }

    /** Adds the reader's term to an outgoing request, unless this node merely relays another member's request. */
    static ReadIndexRequest attachTerm(ReadIndexRequest request) {
        RaftkvServiceFactory reader = RaftkvServiceFactory.find(request.getGroupId(), request.getServerId());
        return reader == null
                ? request
                : request.toBuilder()
                        .setUnknownFields(ExtensionField.READER_TERM.of(reader.currentTerm()))
                        .build();
    }

    @Override
    public Message processRequest0(RaftServerService service, ReadIndexRequest request, RpcRequestClosure done) {
        NodeImpl node = (NodeImpl) service;
        Lock lock = engineLock.get();
        if (lock == null) {
            return super.processRequest0(service, request, done);
        }
        // The role, term and voters must not change between the check and the choice of the read index.
        lock.lock();
        try {
            boolean confirmed = node.getNodeState() == State.STATE_LEADER
                    && confirmsLeader(
                            request,
                            currentTerm.getAsLong(),
                            node.getCurrentConf().getPeers());
            node.handleReadIndexRequest(confirmed ? withoutHeartbeats(request) : request, respond(request, done));
        } finally {
            lock.unlock();
        }
        return null;
    }

    /** Returns whether the request's sender and recipient are a quorum in the recipient's term. */
    static boolean confirmsLeader(ReadIndexRequest request, long leaderTerm, List<PeerId> voters) {
        PeerId reader = PeerId.parsePeer(request.getServerId());
        PeerId leader = PeerId.parsePeer(request.getPeerId());
        return ExtensionField.READER_TERM.read(request) == leaderTerm
                && voters.size() <= VOTERS_MAX
                && voters.contains(reader)
                && voters.contains(leader)
                && !leader.equals(reader);
    }

    /**
     * Selects the engine's only read mode that skips heartbeats. If its lease has expired, the engine sends them
     * anyway.
     */
    private static ReadIndexRequest withoutHeartbeats(ReadIndexRequest request) {
        return request.toBuilder()
                .setReadOnlyOptions(ReadOnlyOption.convertMsgType(ReadOnlyOption.ReadOnlyLeaseBased))
                .build();
    }

    private RpcResponseClosureAdapter<ReadIndexResponse> respond(ReadIndexRequest request, RpcRequestClosure done) {
        return new RpcResponseClosureAdapter<>() {
            @Override
            public void run(Status status) {
                ReadIndexResponse response = getResponse();
                if (response == null) {
                    done.run(status);
                    return;
                }
                if (response.getSuccess()) {
                    commitNotifier.onReadIndex(request.getServerId(), response.getIndex());
                }
                done.sendResponse(response);
            }
        };
    }
}
