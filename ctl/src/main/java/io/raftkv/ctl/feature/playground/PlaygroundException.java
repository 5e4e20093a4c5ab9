package io.raftkv.ctl.feature.playground;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;

/** Thrown when a playground operation fails. The message gives the cause and a remedy. */
final class PlaygroundException extends CtlException {
    private static final long serialVersionUID = 1L;

    PlaygroundException(String message) {
        super(ExitCode.REFUSED, message);
    }
}
