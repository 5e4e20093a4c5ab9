package io.raftkv.ctl.feature.playground;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;

/** The playground cannot do what was asked; the message says why and what to do about it. */
final class PlaygroundException extends CtlException {
    private static final long serialVersionUID = 1L;

    PlaygroundException(String message) {
        super(ExitCode.REFUSED, message);
    }
}
