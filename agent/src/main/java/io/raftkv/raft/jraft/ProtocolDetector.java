package io.raftkv.raft.jraft;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Detects from its first byte whether a connection to the Raft port uses TLS, the engine's plaintext protocol or an
 * unsupported protocol. This is the first handler on each accepted connection.
 */
final class ProtocolDetector extends ByteToMessageDecoder {
    /** An idle member sends its first heartbeat 15 seconds after connecting. */
    static final Duration FIRST_BYTE_TIMEOUT = Duration.ofSeconds(20);

    private final Optional<PeerTlsHandlerFactory> tls;
    private final PendingHandshakeLimiter pendingHandshakes;
    private final RejectedConnectionLogger rejectionLog;
    private Future<?> timeoutTask;

    ProtocolDetector(
            Optional<PeerTlsHandlerFactory> tls,
            PendingHandshakeLimiter pendingHandshakes,
            RejectedConnectionLogger rejectionLog) {
        this.tls = tls;
        this.pendingHandshakes = pendingHandshakes;
        this.rejectionLog = rejectionLog;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        pendingHandshakes.add(context.channel());
        timeoutTask = context.executor()
                .schedule(() -> context.close(), FIRST_BYTE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) {
        timeoutTask.cancel(false);
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (!context.channel().isActive()) {
            in.skipBytes(in.readableBytes());
            return;
        }
        byte first = in.getByte(in.readerIndex());
        if (RaftTrafficClassifier.isTlsStart(first) && tls.isPresent()) {
            switchToTls(context, tls.get().serverHandler());
        } else if (RaftTrafficClassifier.isPlaintextStart(first) && acceptsPlaintext()) {
            // Plaintext connections have no handshake.
            pendingHandshakes.remove(context.channel());
            context.pipeline().remove(this);
        } else {
            in.skipBytes(in.readableBytes());
            reject(context, first);
        }
    }

    private boolean acceptsPlaintext() {
        return tls.map(PeerTlsHandlerFactory::acceptsPlaintext).orElse(true);
    }

    /** Replaces this handler with the TLS handler, which has its own handshake timeout. */
    private void switchToTls(ChannelHandlerContext context, SslHandler handler) {
        handler.handshakeFuture().addListener(handshake -> {
            if (handshake.isSuccess()) {
                pendingHandshakes.remove(context.channel());
            }
        });
        context.pipeline()
                .addAfter(context.name(), "tls", handler)
                .addAfter("tls", "refusal", new TlsFailureHandler(rejectionLog))
                .remove(this);
    }

    private void reject(ChannelHandlerContext context, byte first) {
        if (!acceptsPlaintext()) {
            rejectionLog.warn(context.channel(), TlsFailureHandler.NO_TLS);
        } else if (RaftTrafficClassifier.isTlsStart(first)) {
            rejectionLog.warn(context.channel(), "the peer uses TLS, but raft.tls.enabled is false here");
        }
        context.close();
    }
}
