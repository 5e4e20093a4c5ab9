package io.raftkv.raft.jraft;

import com.alipay.remoting.ProtocolCode;
import com.alipay.remoting.ProtocolManager;
import com.alipay.remoting.RemotingCommand;
import com.alipay.remoting.RemotingContext;
import com.alipay.remoting.config.BoltServerOption;
import com.alipay.remoting.rpc.RpcServer;
import com.alipay.remoting.rpc.protocol.RpcCommandCode;
import com.alipay.remoting.rpc.protocol.RpcProtocol;
import com.alipay.remoting.rpc.protocol.RpcProtocolV2;
import com.alipay.remoting.rpc.protocol.RpcResponseProcessor;
import com.alipay.sofa.jraft.rpc.ProtobufMsgFactory;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcServer;
import com.alipay.sofa.jraft.rpc.impl.PingRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.GetFileRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.TimeoutNowRequestProcessor;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import io.raftkv.raft.BindAddress;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;

/**
 * Opens the Raft port, which listens only on the configured address and accepts only Raft protocol messages. The
 * engine's default server listens on all interfaces and lets any client change the membership.
 */
final class RaftRpcServerFactory {
    private static final String ANY_INTERFACE = "0.0.0.0";

    static {
        ProtobufMsgFactory.load();
        BoundedFrameDecoder.install();
        matchResponsesInline(RpcProtocol.PROTOCOL_CODE);
        matchResponsesInline(RpcProtocolV2.PROTOCOL_CODE);
        // Requests that arrive in one packet are handled in order.
        RpcFactoryHelper.rpcFactory().ensurePipeline();
    }

    private RaftRpcServerFactory() {}

    /** By default, the transport wakes a pool thread only to pass each response on to the executor of its callback. */
    private static void matchResponsesInline(byte protocol) {
        ProtocolManager.getProtocol(ProtocolCode.fromBytes(protocol))
                .getCommandHandler()
                .registerProcessor(RpcCommandCode.RPC_RESPONSE, new RpcResponseProcessor() {
                    @Override
                    public void process(RemotingContext context, RemotingCommand response, ExecutorService unused) {
                        doProcess(context, response);
                    }
                });
    }

    /**
     * Starts the server.
     *
     * @param consensus the processors for entries, votes and reads
     * @throws IOException if the address cannot be bound
     */
    static BoltRpcServer open(
            BindAddress bind,
            Optional<PeerTlsHandlerFactory> tls,
            EngineExecutors threads,
            List<RpcProcessor<?>> consensus)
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
        consensus.forEach(server::registerProcessor);
        server.registerProcessor(new GetFileRequestProcessor(executor));
        server.registerProcessor(new InstallSnapshotProcessor(threads.installs()));
        server.registerProcessor(new PingRequestProcessor(executor));
        server.registerProcessor(new TimeoutNowRequestProcessor(executor));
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
