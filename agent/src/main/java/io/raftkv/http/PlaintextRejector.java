package io.raftkv.http;

import io.raftkv.api.ApiError;
import io.raftkv.api.ErrorCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.eclipse.jetty.io.AbstractConnection;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.Scheduler;

/**
 * Handles a plaintext connection to a port that requires TLS. It sends one fixed error response and parses no input.
 */
final class PlaintextRejector extends AbstractConnection implements Connection.UpgradeTo {
    /**
     * The delay before closing. Closing a socket with unread data resets it, and a client that is still sending would
     * lose the response.
     */
    private static final Duration LINGER = Duration.ofSeconds(2);

    private static final int DISCARD_BYTES = 8192;
    private static final byte[] RESPONSE = buildResponse();

    private final Scheduler scheduler;
    private final ByteBuffer discarded = BufferUtil.allocate(DISCARD_BYTES);

    PlaintextRejector(Connector connector, EndPoint endPoint) {
        super(endPoint, connector.getExecutor());
        this.scheduler = connector.getScheduler();
    }

    private static byte[] buildResponse() {
        String body = new String(
                ErrorBodyEncoder.of(new ApiError(ApiError.HTTPS_REQUIRED, ErrorCode.BAD_REQUEST.name(), "none", null)),
                StandardCharsets.UTF_8);
        return ("HTTP/1.1 400 Bad Request\r\nContent-Type: application/json\r\nContent-Length: " + body.length()
                        + "\r\nConnection: close\r\n\r\n" + body)
                .getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void onUpgradeTo(ByteBuffer initialBytes) {
        BufferUtil.clear(initialBytes);
    }

    @Override
    public void onOpen() {
        super.onOpen();
        EndPoint client = getEndPoint();
        scheduler.schedule(client::close, LINGER);
        Runnable written = () -> {
            client.shutdownOutput();
            fillInterested();
        };
        client.write(Callback.from(written, client::close), ByteBuffer.wrap(RESPONSE));
    }

    @Override
    public void onFillable() {
        try {
            BufferUtil.clear(discarded);
            if (getEndPoint().fill(discarded) < 0) {
                close();
            } else {
                fillInterested();
            }
        } catch (IOException disconnected) {
            close();
        }
    }
}
