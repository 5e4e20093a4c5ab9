package io.raftkv.raft.jraft;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.NotSslRecordException;
import javax.net.ssl.SSLException;

/** Ends a connection on which TLS failed, and says why. With TLS 1.3, a caller learns it only after its handshake. */
final class TlsFailureHandler extends ChannelInboundHandlerAdapter {
    private final RejectionLog log;

    TlsFailureHandler(RejectionLog log) {
        this.log = log;
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable problem) {
        if (!(problem.getCause() instanceof SSLException failure)) {
            context.fireExceptionCaught(problem);
            return;
        }
        log.warn(context.channel(), reason(failure));
        context.close();
    }

    /** A library's words may have what the other side sent. */
    private static String reason(SSLException failure) {
        return failure instanceof NotSslRecordException
                ? PeerTls.NO_TLS
                : String.valueOf(failure.getMessage()).replaceAll("[\\p{Cntrl}\"]", "?");
    }
}
