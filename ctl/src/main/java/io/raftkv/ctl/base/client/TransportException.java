package io.raftkv.ctl.base.client;

import io.raftkv.api.RequestEffect;
import io.raftkv.ctl.base.output.HeapLimit;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;

/**
 * Signals that no response was received. The effect is {@link RequestEffect#NONE} if the request is known not to have
 * reached an agent.
 */
class TransportException extends IOException {
    private static final long serialVersionUID = 1L;

    private final RequestEffect effect;
    private final boolean timeout;
    private final String remedy;

    TransportException(RequestEffect effect, boolean timeout, String message, Throwable cause) {
        this(effect, timeout, message, "check that the agent is running, and check --endpoints and --context", cause);
    }

    TransportException(RequestEffect effect, boolean timeout, String message, String remedy, Throwable cause) {
        super(message, cause);
        this.effect = effect;
        this.timeout = timeout;
        this.remedy = remedy;
    }

    /** Translates a failure to open a connection. */
    static TransportException whileConnecting(Endpoint endpoint, IOException e) {
        if (e instanceof TransportException translated) {
            return translated;
        }
        if (e instanceof SSLException refused) {
            return new TlsHandshakeException(endpoint, refused);
        }
        if (e instanceof UnknownHostException) {
            return new TransportException(RequestEffect.NONE, false, endpoint + ": unknown host " + endpoint.host(), e);
        }
        boolean timedOut = e instanceof SocketTimeoutException;
        String reason = timedOut ? "the connection timed out" : e.getMessage();
        return new TransportException(RequestEffect.NONE, timedOut, endpoint + " is unreachable: " + reason, e);
    }

    /** Translates a failure on an established connection. */
    static TransportException afterSending(Endpoint endpoint, IOException e) {
        if (e instanceof TransportException translated) {
            return translated;
        }
        if (e instanceof SSLHandshakeException refused) {
            return new TlsHandshakeException(endpoint, refused);
        }
        boolean timedOut = e instanceof SocketTimeoutException;
        String message = timedOut
                ? endpoint + " did not respond in time"
                : "connection to " + endpoint + " lost: " + e.getMessage();
        return new TransportException(RequestEffect.UNKNOWN, timedOut, message, e);
    }

    static TransportException responseTooLarge(Endpoint endpoint, int limitBytes) {
        return new TransportException(
                RequestEffect.UNKNOWN,
                false,
                "the response from " + endpoint + " exceeds the limit of " + (limitBytes >> 20) + " MiB",
                "check --endpoints and --context; if the cluster has such large values, " + HeapLimit.REMEDY,
                null);
    }

    /** Returns this failure for a request that was not sent, because the probe before it failed. */
    TransportException withoutEffect() {
        return effect == RequestEffect.NONE
                ? this
                : new TransportException(RequestEffect.NONE, timeout, getMessage(), remedy, getCause());
    }

    RequestEffect effect() {
        return effect;
    }

    boolean isTimeout() {
        return timeout;
    }

    String remedy() {
        return remedy;
    }
}
