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
 * Stands first on each connection that the Raft port accepts, until its first byte says what it speaks: TLS, the engine's
 * plain protocol, or nothing that this port takes.
 */
final class ProtocolDetector extends ByteToMessageDecoder {
    /** A member that has connected and has nothing to say sends its first heartbeat after 15 seconds. */
    static final Duration SILENCE_MAX = Duration.ofSeconds(20);

    private final Optional<PeerTls> tls;
    private final PendingHandshakes strangers;
    private final RejectionLog refusals;
    private Future<?> silence;

    ProtocolDetector(Optional<PeerTls> tls, PendingHandshakes strangers, RejectionLog refusals) {
        this.tls = tls;
        this.strangers = strangers;
        this.refusals = refusals;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        strangers.add(context.channel());
        silence = context.executor().schedule(() -> context.close(), SILENCE_MAX.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) {
        silence.cancel(false);
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (!context.channel().isActive()) {
            in.skipBytes(in.readableBytes());
            return;
        }
        byte first = in.getByte(in.readerIndex());
        if (RaftTrafficClassifier.beginsTls(first) && tls.isPresent()) {
            giveWayToTls(context, tls.get().accepting());
        } else if (RaftTrafficClassifier.beginsPlain(first) && takesPlain()) {
            // Without TLS there is nothing to prove.
            strangers.remove(context.channel());
            context.pipeline().remove(this);
        } else {
            in.skipBytes(in.readableBytes());
            refuse(context, first);
        }
    }

    private boolean takesPlain() {
        return tls.map(PeerTls::takesPlain).orElse(true);
    }

    /** The handshake has a time limit of its own. */
    private void giveWayToTls(ChannelHandlerContext context, SslHandler handler) {
        handler.handshakeFuture().addListener(handshake -> {
            if (handshake.isSuccess()) {
                strangers.remove(context.channel());
            }
        });
        context.pipeline()
                .addAfter(context.name(), "tls", handler)
                .addAfter("tls", "refusal", new TlsFailureHandler(refusals))
                .remove(this);
    }

    private void refuse(ChannelHandlerContext context, byte first) {
        if (!takesPlain()) {
            refusals.warn(context.channel(), PeerTls.NO_TLS);
        } else if (RaftTrafficClassifier.beginsTls(first)) {
            refusals.warn(context.channel(), "the peer uses TLS, but raft.tls.enabled is false here");
        }
        context.close();
    }
}
