package io.raftkv.ctl.base.journal;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.remedy.Remedy;

/** Signals that an operation has to be abandoned, because the membership has changed since it was planned. */
public final class OutdatedOperationException extends CtlException {
    private static final long serialVersionUID = 1L;

    private final transient Remedy next;

    /** @param next the remedy once the operation has been abandoned */
    public OutdatedOperationException(String message, Remedy next) {
        super(ExitCode.REFUSED, message, next.text());
        this.next = next;
    }

    public Remedy next() {
        return next;
    }
}
