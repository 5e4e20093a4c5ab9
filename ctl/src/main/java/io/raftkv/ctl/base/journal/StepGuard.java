package io.raftkv.ctl.base.journal;

import java.io.IOException;

/** Checks, before each step is executed or undone, that this process is still allowed to make changes. */
@FunctionalInterface
public interface StepGuard {
    /** Permits every step. Used when no other process can change the same target. */
    StepGuard ALWAYS = (number, step) -> {};

    /**
     * @param number the 1-based step number
     * @throws IOException or {@link io.raftkv.ctl.base.output.CtlException} if the step is not permitted, in which case
     *     it is not started
     */
    void require(int number, Step step) throws IOException;
}
