package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.impl.core.NodeRequestProcessor;
import com.alipay.sofa.jraft.storage.LogManager;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import com.google.protobuf.Message;
import io.raftkv.wal.Wal;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/**
 * Processes the leader's entries and heartbeats sequentially, and sends each response as soon as it is ready.
 *
 * <p>The default processor numbers requests per connection and holds a response until all earlier responses are sent.
 * If a connection breaks, a late response can be queued on the next connection, where its unexpected sequence number
 * blocks all later responses. Heartbeats still work, so the leader keeps its role but replicates nothing to this member
 * for many minutes (sofa-jraft#648). The ordering is unnecessary, because the leader reorders responses by its own
 * request numbers.
 */
final class AppendEntriesProcessor extends NodeRequestProcessor<AppendEntriesRequest> {
    private final DiskOperationTracker diskOperationTracker;
    private final BooleanSupplier hasWatchers;
    private final Wal wal;
    private LogManager log;

    /**
     * Creates the processor.
     *
     * @param executor must be sequential, because requests must be handled in the order sent
     */
    AppendEntriesProcessor(
            Executor executor, DiskOperationTracker diskOperationTracker, BooleanSupplier hasWatchers, Wal wal) {
        super(executor, AppendEntriesResponse.getDefaultInstance());
        this.diskOperationTracker = diskOperationTracker;
        this.hasWatchers = hasWatchers;
        this.wal = wal;
    }

    @Override
    protected Message processRequest0(RaftServerService service, AppendEntriesRequest request, RpcRequestClosure done) {
        if (request.getEntriesCount() > 0 && diskOperationTracker.isStalled()) {
            // The leader resends entries after each timeout. All those requests would wait for the disk in the heap.
            return RpcFactoryHelper.responseFactory()
                    .newResponse(defaultResp(), RaftError.EBUSY, "the disk is stalled");
        }
        if (log == null && service instanceof NodeImpl node) {
            log = EngineInternals.field(node, "logManager", LogManager.class);
        }
        UnaryOperator<Message> marker = fsyncMarker(request);
        // The engine returns its response to a probe or a heartbeat, and sends all others through the closure.
        Message immediate = service.handleAppendEntriesRequest(
                log == null ? request : skipCompacted(request), withExtensionFields(marker, done));
        return immediate == null ? null : marker.apply(immediate);
    }

    /** Marks a response whose index is only in memory. The engine acknowledges a probe without waiting for the disk. */
    private UnaryOperator<Message> fsyncMarker(AppendEntriesRequest request) {
        int entries = request.getEntriesCount();
        long index = request.getPrevLogIndex() + entries;
        long term = entries == 0
                ? request.getPrevLogTerm()
                : request.getEntries(entries - 1).getTerm();
        return response -> index < wal.firstIndex() || wal.termAt(index) == term
                ? response
                : ExtensionField.NOT_FSYNCED.setIn(response);
    }

    /**
     * Returns a closure whose acknowledgment requests a {@linkplain CommitNotifier commit notification} if one is
     * needed.
     */
    private RpcRequestClosure withExtensionFields(UnaryOperator<Message> marker, RpcRequestClosure done) {
        return new RpcRequestClosure(done.getRpcCtx(), defaultResp()) {
            @Override
            public void sendResponse(Message response) {
                Message marked = marker.apply(response);
                done.sendResponse(hasWatchers.getAsBoolean() ? ExtensionField.HAS_WATCHERS.setIn(marked) : marked);
            }
        };
    }

    /**
     * Removes the entries that this node has already compacted. They are committed, so they match the leader's. A
     * leader resends them if the acknowledgments were lost. The engine would report a conflict because it no longer
     * knows their terms, and the leader would go back to entry 1, which corrupts the engine's log in memory.
     */
    private AppendEntriesRequest skipCompacted(AppendEntriesRequest request) {
        long first = log.getFirstLogIndex();
        if (first == 1 || request.getPrevLogIndex() >= first) {
            return request;
        }
        // Either the snapshot ends just before the first entry, or it includes the first entry.
        long anchor = log.getTerm(first - 1) > 0 ? first - 1 : first;
        if (request.getPrevLogIndex() == anchor) {
            return request;
        }
        int skipped = (int) Math.min(anchor - request.getPrevLogIndex(), request.getEntriesCount());
        List<EntryMeta> entries = request.getEntriesList();
        long skippedBytes =
                entries.stream().limit(skipped).mapToLong(EntryMeta::getDataLen).sum();
        return request.toBuilder()
                .setPrevLogIndex(anchor)
                .setPrevLogTerm(log.getTerm(anchor))
                .clearEntries()
                .addAllEntries(entries.subList(skipped, entries.size()))
                .setData(request.getData().substring((int) skippedBytes))
                .build();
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
