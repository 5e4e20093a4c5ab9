package io.raftkv.raft.jraft;

import com.alipay.remoting.ExtendedNettyChannelHandler;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import io.raftkv.tls.CertificateReloader;
import io.raftkv.tls.PlaintextMode;
import io.raftkv.tls.TlsCredentials;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Mutual TLS on the Raft port. The transport's own stays off: it wants the private key in a file of its own, for the whole
 * process, and checks no names. These handlers stand before the transport's on each connection, and take the credentials
 * that are current then. On the wire both are the same, so members of versions 1.0 and 1.1 notice nothing.
 */
final class PeerTls {
    static final String NO_TLS = "the peer does not use TLS";

    private static final Logger LOG = LoggerFactory.getLogger(PeerTls.class);

    private static final int HANDSHAKE_ROUND_TRIPS = 3;

    private final CertificateReloader files;
    private final PlaintextMode plain;
    private final RejectionLog outboundFailures = new RejectionLog("tls with a member failed");

    PeerTls(CertificateReloader files, PlaintextMode plain) {
        this.files = files;
        this.plain = plain;
    }

    boolean acceptsPlaintext() {
        return plain != PlaintextMode.REFUSED;
    }

    /** @param front made anew for each connection; the transport names them by their classes */
    static ExtendedNettyChannelHandler prependHandlers(Supplier<List<ChannelHandler>> front) {
        return new ExtendedNettyChannelHandler() {
            @Override
            public List<ChannelHandler> frontChannelHandlers() {
                return front.get();
            }

            @Override
            public List<ChannelHandler> backChannelHandlers() {
                return List.of();
            }
        };
    }

    /** For a connection that the Raft port has accepted. */
    SslHandler serverHandler() {
        return new SslHandler(serverEngine());
    }

    /** For a connection that this member is about to make. */
    List<ChannelHandler> clientHandlers() {
        return plain == PlaintextMode.USED
                ? List.of()
                : List.of(new TlsConnectHandler(), new TlsFailureHandler(outboundFailures));
    }

    /**
     * One handshake in memory. The first of a process loads so much code that it can take longer than the engine waits for
     * a connection.
     */
    void warmUp() {
        EmbeddedChannel accepted = new EmbeddedChannel(new SslHandler(serverEngine()));
        EmbeddedChannel caller = new EmbeddedChannel(
                new SslHandler(configureClient(files.current().context().createSSLEngine())));
        try {
            for (int round = 0; round < HANDSHAKE_ROUND_TRIPS; round++) {
                deliver(caller, accepted);
                deliver(accepted, caller);
            }
            caller.finishAndReleaseAll();
            accepted.finishAndReleaseAll();
        } catch (Exception e) { // the channel also throws checked ones, without declaring them
            LOG.warn("this member would reject its own certificate reason=\"{}\"", e.getMessage());
        }
    }

    private static void deliver(EmbeddedChannel from, EmbeddedChannel to) {
        for (Object bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
            to.writeInbound(bytes);
        }
    }

    private SSLEngine serverEngine() {
        SSLEngine engine = files.current().context().createSSLEngine();
        engine.setUseClientMode(false);
        engine.setNeedClientAuth(true);
        engine.setEnabledProtocols(TlsCredentials.PROTOCOLS.toArray(String[]::new));
        return engine;
    }

    private static SSLEngine configureClient(SSLEngine engine) {
        engine.setUseClientMode(true);
        engine.setEnabledProtocols(TlsCredentials.PROTOCOLS.toArray(String[]::new));
        return engine;
    }

    /** Without {@code raft.tls.peer_name}, the certificate of a member need not name its host. */
    private SSLEngine clientEngine(InetSocketAddress member) {
        if (files.files().usage().peerName().isEmpty()) {
            return configureClient(files.current().context().createSSLEngine());
        }
        SSLEngine engine =
                configureClient(files.current().context().createSSLEngine(member.getHostString(), member.getPort()));
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        engine.setSSLParameters(parameters);
        return engine;
    }

    /** Gives way to TLS in the only call that knows the name of the host. Nothing can be sent before that call. */
    private final class TlsConnectHandler extends ChannelOutboundHandlerAdapter {
        @Override
        public void connect(
                ChannelHandlerContext context, SocketAddress remote, SocketAddress local, ChannelPromise connected) {
            context.pipeline().replace(this, "tls", new SslHandler(clientEngine((InetSocketAddress) remote)));
            context.connect(remote, local, connected);
        }
    }
}
