package io.raftkv.http.etcd;

import java.lang.reflect.Field;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http2.HTTP2Connection;
import org.eclipse.jetty.http2.HTTP2Session;
import org.eclipse.jetty.http2.hpack.HpackDecoder;
import org.eclipse.jetty.http2.hpack.HpackException;
import org.eclipse.jetty.http2.hpack.internal.MetaDataBuilder;
import org.eclipse.jetty.io.Connection;

/**
 * Makes an HTTP/2 connection ignore {@code :authority}, as etcd does. Several etcd clients put a URL or a list there, and Jetty
 * would close the connection. This does not permit DNS rebinding, because browsers use HTTP/2 only over TLS.
 *
 * <p>Jetty has no setting for this, so the filter replaces one private field of its HPACK decoder.
 */
public final class AuthorityFilter implements Connection.Listener {
    private final Field builder;

    public AuthorityFilter() {
        try {
            builder = HpackDecoder.class.getDeclaredField("_builder");
            builder.setAccessible(true);
        } catch (NoSuchFieldException e) {
            throw new IllegalStateException("unsupported version of Jetty", e);
        }
    }

    @Override
    public void onOpened(Connection connection) {
        HTTP2Session session = ((HTTP2Connection) connection).getSession();
        HpackDecoder decoder = session.getParser().getHpackDecoder();
        try {
            builder.set(decoder, new FilteringBuilder(decoder.getMaxHeaderListSize()));
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("unsupported version of Jetty", e);
        }
    }

    /** The decoder reports a value that it cannot parse just before it emits that field. */
    private static final class FilteringBuilder extends MetaDataBuilder {
        private Throwable parseFailure;

        FilteringBuilder(int headerBytesMax) {
            super(headerBytesMax);
        }

        @Override
        public void streamException(Throwable failure) {
            parseFailure = failure;
        }

        @Override
        public void emit(HttpField field) throws HpackException.SessionException {
            Throwable failure = parseFailure;
            parseFailure = null;
            if (field.getHeader() != HttpHeader.C_AUTHORITY) {
                if (failure != null) {
                    super.streamException(failure);
                }
                super.emit(field);
            }
        }
    }
}
