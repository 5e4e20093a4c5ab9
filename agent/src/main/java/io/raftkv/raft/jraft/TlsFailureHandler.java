package io.raftkv.raft.jraft;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.NotSslRecordException;
import javax.net.ssl.SSLException;

/**
 * Logs a TLS failure and closes the connection. With TLS 1.3, a client sees a rejection only after its handshake has
 * completed.
 */
final class TlsFailureHandler extends ChannelInboundHandlerAdapter {
    static final String NO_TLS = "the peer does not use TLS";

    private final RejectedConnectionLogger log;

    TlsFailureHandler(RejectedConnectionLogger log) {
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

    /** Returns a sanitized reason, because the library's message may contain data from the peer. */
    private static String reason(SSLException failure) {
        return failure instanceof NotSslRecordException
                ? NO_TLS
                : String.valueOf(failure.getMessage()).replaceAll("[\\p{Cntrl}\"]", "?");
    }
}
