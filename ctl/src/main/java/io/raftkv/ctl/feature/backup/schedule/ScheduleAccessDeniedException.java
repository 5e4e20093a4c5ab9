package io.raftkv.ctl.feature.backup.schedule;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;

/**
 * Signals that a scheduled run was denied access. It replaces the usual interactive remedy, which would not fix the
 * next run.
 */
public final class ScheduleAccessDeniedException extends CtlException {
    private static final long serialVersionUID = 1L;

    private final String code;

    public ScheduleAccessDeniedException(CtlException refusal) {
        super(ExitCode.ACCESS_DENIED, refusal.getMessage(), ScheduleCredentials.REINSTALL_REMEDY, refusal);
        this.code = refusal.code();
    }

    @Override
    public String code() {
        return code;
    }
}
