package io.raftkv.raft.jraft;

import com.alipay.remoting.config.BoltServerOption;
import com.alipay.remoting.rpc.RpcServer;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.rpc.ProtobufMsgFactory;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcServer;
import com.alipay.sofa.jraft.rpc.impl.PingRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.GetFileRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.ReadIndexRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.TimeoutNowRequestProcessor;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import io.raftkv.raft.BindAddress;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Opens the Raft port, which listens only on the configured address and accepts only Raft protocol messages. The
 * engine's default server listens on all interfaces and lets any client change the membership.
 */
final class RaftRpcServerFactory {
    private static final String ANY_INTERFACE = "0.0.0.0";

    static {
        ProtobufMsgFactory.load();
        BoundedFrameDecoder.install();
        // Requests that arrive in one packet are handled in order.
        RpcFactoryHelper.rpcFactory().ensurePipeline();
    }

    private RaftRpcServerFactory() {}

    /**
     * Starts the server.
     *
     * @param lastEntry supplies the ID of this member's last log entry
     * @param voteGrantedNanos see {@link VoteRequestProcessor}
     * @throws IOException if the address cannot be bound
     */
    static BoltRpcServer open(
            BindAddress bind,
            Optional<PeerTlsHandlerFactory> tls,
            EngineExecutors threads,
            DiskOperationTracker diskOperationTracker,
            Supplier<LogId> lastEntry,
            AtomicLong voteGrantedNanos)
            throws IOException {
        Executor executor = threads.requests();
        String host = bind.host().isEmpty() ? ANY_INTERFACE : bind.host();
        RpcServer transport = new RpcServer(host, bind.port(), true);
        PendingHandshakeLimiter pendingHandshakes = new PendingHandshakeLimiter();
        RejectedConnectionLogger rejectionLog = new RejectedConnectionLogger("connection to the raft port rejected");
        transport.option(
                BoltServerOption.EXTENDED_NETTY_CHANNEL_HANDLER,
                PeerTlsHandlerFactory.prependHandlers(
                        () -> List.of(new ProtocolDetector(tls, pendingHandshakes, rejectionLog))));
        BoltRpcServer server = new BoltRpcServer(transport);
        server.registerProcessor(new AppendEntriesProcessor(threads.entries(), diskOperationTracker));
        server.registerProcessor(new GetFileRequestProcessor(executor));
        server.registerProcessor(new InstallSnapshotProcessor(threads.installs()));
        // Votes share the entries' thread. If the winner's first entries overtook its vote request, the engine would
        // clear its known leader.
        server.registerProcessor(new VoteRequestProcessor(threads.entries(), lastEntry, voteGrantedNanos));
        server.registerProcessor(new PingRequestProcessor(executor));
        server.registerProcessor(new TimeoutNowRequestProcessor(executor));
        server.registerProcessor(new ReadIndexRequestProcessor(executor));
        try {
            if (server.init(null)) {
                return server;
            }
        } catch (RuntimeException e) {
            throw new IOException(
                    "cannot listen for Raft on " + host + ":" + bind.port() + ": is the port already in use?", e);
        }
        throw new IOException("cannot listen for Raft on " + host + ":" + bind.port());
    }
}
