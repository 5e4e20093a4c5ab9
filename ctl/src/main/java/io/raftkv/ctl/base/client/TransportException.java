package io.raftkv.ctl.base.client;

import io.raftkv.api.RequestEffect;
import java.io.IOException;

/**
 * Signals that no response was received. The effect is {@link RequestEffect#NONE} if the request is known not to have
 * reached an agent.
 */
class TransportException extends IOException {
    private static final long serialVersionUID = 1L;

    private final RequestEffect effect;
    private final boolean timeout;

    TransportException(RequestEffect effect, boolean timeout, String message, Throwable cause) {
        super(message, cause);
        this.effect = effect;
        this.timeout = timeout;
    }

    RequestEffect effect() {
        return effect;
    }

    boolean isTimeout() {
        return timeout;
    }

    String remedy() {
        return "check that the agent is running, and check --endpoints and --context";
    }
}
