package io.raftkv.ctl.base.host;

import io.raftkv.ctl.base.output.CtlException;

/** Thrown when an action on a host fails. */
public final class HostException extends CtlException {
    private static final long serialVersionUID = 1L;

    private final HostProblem problem;

    /** @param remedy may be {@code null} */
    public HostException(HostProblem problem, String message, String remedy) {
        this(problem, message, remedy, null);
    }

    HostException(HostProblem problem, String message, String remedy, Throwable cause) {
        super(problem.exitCode(), message, remedy, cause);
        this.problem = problem;
    }

    public HostProblem problem() {
        return problem;
    }

    @Override
    public String code() {
        return problem.name();
    }

    /** Returns whether the host did not respond, as opposed to rejecting a login or a command. */
    public boolean isUnreachable() {
        return problem == HostProblem.HOST_UNREACHABLE || problem == HostProblem.HOST_TIMEOUT;
    }
}
