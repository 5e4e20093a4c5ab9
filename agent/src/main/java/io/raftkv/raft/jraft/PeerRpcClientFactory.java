package io.raftkv.raft.jraft;

import com.alipay.remoting.config.BoltClientOption;
import com.alipay.remoting.rpc.RpcClient;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.impl.BoltRaftRpcFactory;
import com.alipay.sofa.jraft.util.SPI;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerAdapter;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.epoll.EpollChannelOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Creates the RPC clients for connections to peers. A connection is replaced if its data stays unacknowledged for a few
 * seconds. With TCP's exponential backoff alone, a member would stay unreachable for almost another minute after a
 * one-minute partition. The engine loads this class through {@code META-INF/services}.
 */
@SPI(priority = 1)
public final class PeerRpcClientFactory extends BoltRaftRpcFactory {
    /** The {@code TCP_USER_TIMEOUT} (RFC 5482), which allows about five attempts on a lossy network. */
    static final int USER_TIMEOUT_MILLIS = 5_000;

    /** Called by the engine's service loader. */
    public PeerRpcClientFactory() {}

    @Override
    public com.alipay.sofa.jraft.rpc.RpcClient createRpcClient(
            ConfigHelper<com.alipay.sofa.jraft.rpc.RpcClient> helper) {
        RpcClient bolt = new RpcClient();
        bolt.option(
                BoltClientOption.EXTENDED_NETTY_CHANNEL_HANDLER,
                PeerTlsHandlerFactory.prependHandlers(() -> List.of(new UserTimeout())));
        AsyncConnectRpcClient client = new AsyncConnectRpcClient(bolt);
        if (helper != null) {
            helper.config(client);
        }
        return client;
    }

    /**
     * Returns the TLS setup, which the engine applies to a client before its first connection. The engine has no
     * default setup.
     */
    @Override
    public ConfigHelper<com.alipay.sofa.jraft.rpc.RpcClient> defaultJRaftClientConfigHelper(RpcOptions options) {
        Optional<PeerTlsHandlerFactory> tls = options instanceof NodeOptions member
                ? ((RaftkvServiceFactory) member.getServiceFactory()).tls()
                : Optional.empty();
        return client -> tls.ifPresent(members -> ((AsyncConnectRpcClient) client)
                .getRpcClient()
                .option(
                        BoltClientOption.EXTENDED_NETTY_CHANNEL_HANDLER,
                        PeerTlsHandlerFactory.prependHandlers(() -> tlsHandlers(members))));
    }

    private static List<ChannelHandler> tlsHandlers(PeerTlsHandlerFactory tls) {
        return Stream.concat(Stream.of(new UserTimeout()), tls.clientHandlers().stream())
                .toList();
    }

    /** Sets {@code TCP_USER_TIMEOUT}. Without epoll, the option is unsupported and TCP's default timeout applies. */
    private static final class UserTimeout extends ChannelHandlerAdapter {
        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            context.channel().config().setOption(EpollChannelOption.TCP_USER_TIMEOUT, USER_TIMEOUT_MILLIS);
        }
    }
}
