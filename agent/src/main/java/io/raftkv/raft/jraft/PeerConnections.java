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
 * How a member connects to the others. If data is not acknowledged for some seconds, the connection is closed and
 * replaced. TCP by itself would double the time between its attempts: after a partition of one minute, a member would
 * be silent for most of another minute. The engine finds this class through {@code META-INF/services}.
 */
@SPI(priority = 1)
public final class PeerConnections extends BoltRaftRpcFactory {
    /** {@code TCP_USER_TIMEOUT} (RFC 5482); long enough for some five attempts on a network that loses packets. */
    static final int USER_TIMEOUT_MILLIS = 5_000;

    /** For the engine. */
    public PeerConnections() {}

    @Override
    public com.alipay.sofa.jraft.rpc.RpcClient createRpcClient(
            ConfigHelper<com.alipay.sofa.jraft.rpc.RpcClient> helper) {
        RpcClient bolt = new RpcClient();
        bolt.option(
                BoltClientOption.EXTENDED_NETTY_CHANNEL_HANDLER,
                PeerTls.prependHandlers(() -> List.of(new UserTimeout())));
        AsyncConnectRpcClient client = new AsyncConnectRpcClient(bolt);
        if (helper != null) {
            helper.config(client);
        }
        return client;
    }

    /** The engine applies this to a member's client before it makes the first connection; its own is none. */
    @Override
    public ConfigHelper<com.alipay.sofa.jraft.rpc.RpcClient> defaultJRaftClientConfigHelper(RpcOptions options) {
        Optional<PeerTls> tls = options instanceof NodeOptions member
                ? ((RaftkvServiceFactory) member.getServiceFactory()).tls()
                : Optional.empty();
        return client -> tls.ifPresent(members -> ((AsyncConnectRpcClient) client)
                .getRpcClient()
                .option(
                        BoltClientOption.EXTENDED_NETTY_CHANNEL_HANDLER,
                        PeerTls.prependHandlers(() -> tlsHandlers(members))));
    }

    private static List<ChannelHandler> tlsHandlers(PeerTls tls) {
        return Stream.concat(Stream.of(new UserTimeout()), tls.clientHandlers().stream())
                .toList();
    }

    /** Without epoll, this option is unknown, and connections wait as long as TCP does. */
    private static final class UserTimeout extends ChannelHandlerAdapter {
        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            context.channel().config().setOption(EpollChannelOption.TCP_USER_TIMEOUT, USER_TIMEOUT_MILLIS);
        }
    }
}
