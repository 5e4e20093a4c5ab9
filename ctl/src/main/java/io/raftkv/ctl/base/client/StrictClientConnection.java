package io.raftkv.ctl.base.client;

import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import org.apache.hc.core5.http.ContentLengthStrategy;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.DefaultBHttpClientConnection;
import org.apache.hc.core5.http.impl.io.SocketHolder;
import org.apache.hc.core5.http.io.SessionInputBuffer;

/**
 * HttpCore's blocking connection, which here fails at the end of the stream unless that end delimits a body. HttpCore
 * alone accepts a header section that was cut off, so a lost value would be read as an empty value.
 */
final class StrictClientConnection extends DefaultBHttpClientConnection {
    /** A body up to this size is sent in the same packet as the headers. */
    private static final int SMALL_BODY_BYTES = 8192;

    private boolean closeDelimited;

    StrictClientConnection(Socket socket) throws IOException {
        super(Http1Config.custom().setChunkSizeHint(SMALL_BODY_BYTES).build());
        bind(new SocketHolder(socket) {
            @Override
            protected InputStream getInputStream(Socket bound) throws IOException {
                return new StrictInput(bound.getInputStream());
            }
        });
    }

    @Override
    protected InputStream createContentInputStream(long length, SessionInputBuffer buffer, InputStream input) {
        closeDelimited = length == ContentLengthStrategy.UNDEFINED;
        return super.createContentInputStream(length, buffer, input);
    }

    private final class StrictInput extends FilterInputStream {
        StrictInput(InputStream input) {
            super(input);
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            int count = in.read(target, offset, length);
            if (count < 0 && !closeDelimited) {
                throw new EOFException("the connection was closed before the response was complete");
            }
            return count;
        }
    }
}
