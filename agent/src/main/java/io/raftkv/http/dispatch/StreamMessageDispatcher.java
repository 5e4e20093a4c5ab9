package io.raftkv.http.dispatch;

import io.raftkv.http.Exchange;
import java.util.function.BiConsumer;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.server.Response;

/** Serves one message of a streaming RPC as a unary RPC, which is authorized, limited and forwarded like any other. */
@FunctionalInterface
public interface StreamMessageDispatcher {
    /** @param onResponse receives the response's headers and body */
    void dispatch(
            Exchange stream, Response response, String path, byte[] body, BiConsumer<HttpFields, byte[]> onResponse);
}
