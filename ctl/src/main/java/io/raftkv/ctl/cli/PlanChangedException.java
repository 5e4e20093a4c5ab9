package io.raftkv.ctl.cli;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;

/** Reports that a confirmed plan did not run, because the members or their roles have changed since. */
final class PlanChangedException extends CtlException {
    private static final long serialVersionUID = 1L;

    PlanChangedException(String changes) {
        super(
                ExitCode.REFUSED,
                "nothing was done, because the cluster changed after the plan was made: " + changes,
                "review the new plan, and run the command again");
    }
}
