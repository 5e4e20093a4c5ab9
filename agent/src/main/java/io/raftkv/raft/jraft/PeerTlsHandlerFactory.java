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
 * Provides mutual TLS on the Raft port. The transport's built-in TLS is disabled because it requires a separate,
 * process-wide key file and does not verify names. These handlers precede the transport's handlers, and use the
 * credentials that are current when a connection opens. The wire protocol is identical.
 */
final class PeerTlsHandlerFactory {

    private static final Logger LOG = LoggerFactory.getLogger(PeerTlsHandlerFactory.class);

    private static final int HANDSHAKE_ROUND_TRIPS = 3;

    private final CertificateReloader files;
    private final PlaintextMode plain;
    private final RejectedConnectionLogger outboundFailures = new RejectedConnectionLogger("tls with a member failed");

    PeerTlsHandlerFactory(CertificateReloader files, PlaintextMode plain) {
        this.files = files;
        this.plain = plain;
    }

    boolean acceptsPlaintext() {
        return plain != PlaintextMode.REFUSED;
    }

    /**
     * Returns a hook that inserts handlers before the transport's handlers.
     *
     * @param front creates new handlers for each connection; the transport names them by class
     */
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

    /** Creates the TLS handler for an accepted connection. */
    SslHandler serverHandler() {
        return new SslHandler(serverEngine());
    }

    /** Creates the handlers for an outgoing connection. */
    List<ChannelHandler> clientHandlers() {
        return plain == PlaintextMode.USED
                ? List.of()
                : List.of(new TlsConnectHandler(), new TlsFailureHandler(outboundFailures));
    }

    /**
     * Performs an in-memory handshake. A process's first handshake loads so many classes that it can exceed the
     * engine's connect timeout.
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
        } catch (Exception e) { // the channel also throws undeclared checked exceptions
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

    /** Creates a client engine, which verifies the member's host name only if {@code raft.tls.peer_name} is set. */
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

    /** Installs the TLS handler on connect, the only callback that has the host name. No data can be sent earlier. */
    private final class TlsConnectHandler extends ChannelOutboundHandlerAdapter {
        @Override
        public void connect(
                ChannelHandlerContext context, SocketAddress remote, SocketAddress local, ChannelPromise connected) {
            context.pipeline().replace(this, "tls", new SslHandler(clientEngine((InetSocketAddress) remote)));
            context.connect(remote, local, connected);
        }
    }
}
