package io.raftkv.http.codec;

import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;

/** An error in the form that the clients of an {@code ApiProtocol} expect. */
public interface ProtocolError {
    int status();

    HttpField contentType();

    byte[] body();

    default HttpFields headers() {
        return HttpFields.EMPTY;
    }
}
