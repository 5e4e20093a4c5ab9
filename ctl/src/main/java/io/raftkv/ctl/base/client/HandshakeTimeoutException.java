package io.raftkv.ctl.base.client;

import io.raftkv.api.RequestEffect;
import java.net.SocketTimeoutException;

/** Signals that the host accepted the connection but the TLS handshake timed out, as with a hung agent or a slow link. */
final class HandshakeTimeoutException extends TransportException {
    private static final long serialVersionUID = 1L;

    HandshakeTimeoutException(Endpoint endpoint, SocketTimeoutException cause) {
        super(RequestEffect.NONE, true, endpoint + " did not respond in time", cause);
    }
}
