package io.raftkv.ctl.base.client;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;

/** Signals that this machine's CA, certificate or key file is unusable, so that a node's state is unknown. */
public final class TlsSetupException extends CtlException {
    private static final long serialVersionUID = 1L;

    TlsSetupException(String reason, Exception cause) {
        super(
                ExitCode.USAGE,
                "TLS cannot be set up: " + reason,
                "check --ca, --cert and --key; they must be PEM files",
                cause);
    }
}
