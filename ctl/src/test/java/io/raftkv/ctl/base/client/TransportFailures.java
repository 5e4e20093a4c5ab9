package io.raftkv.ctl.base.client;

import io.raftkv.api.ExitCode;
import io.raftkv.api.RequestEffect;
import io.raftkv.ctl.base.output.CtlException;

/** The failures of a request that receives no response. */
public final class TransportFailures {
    public static final CtlException REFUSED = of(RequestEffect.NONE, false);
    public static final CtlException CONNECT_TIMEOUT = of(RequestEffect.NONE, true);
    public static final CtlException RESPONSE_TIMEOUT = of(RequestEffect.UNKNOWN, true);

    private TransportFailures() {}

    private static CtlException of(RequestEffect effect, boolean timeout) {
        return new CtlException(
                ExitCode.FAILURE, "no response", null, new TransportException(effect, timeout, "no response", null));
    }
}
