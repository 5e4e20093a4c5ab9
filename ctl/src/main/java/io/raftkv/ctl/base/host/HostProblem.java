package io.raftkv.ctl.base.host;

import io.raftkv.api.ExitCode;

/** Classifies host failures by the remedy that they need. The constant names are machine-readable error codes. */
public enum HostProblem {
    HOST_UNREACHABLE(ExitCode.UNREACHABLE),
    HOST_KEY_UNKNOWN(ExitCode.HOST_NOT_TRUSTED),
    HOST_KEY_CHANGED(ExitCode.HOST_NOT_TRUSTED),
    HOST_ACCESS_DENIED(ExitCode.ACCESS_DENIED),
    SUDO_REFUSED(ExitCode.SUDO_REFUSED),
    COMMAND_NOT_FOUND(ExitCode.NOT_FOUND),
    SERVICE_UNKNOWN(ExitCode.NOT_FOUND),
    HOST_FILE_NOT_FOUND(ExitCode.NOT_FOUND),
    HOST_TIMEOUT(ExitCode.TIMEOUT),
    HOST_DISK_FULL(ExitCode.REFUSED),
    SERVICE_FAILED(ExitCode.FAILURE),
    /** A {@link StartGuard} prevents the service from starting. */
    START_GUARDED(ExitCode.REFUSED),
    /** The agent binary would not run on the host or cannot be installed. */
    SOFTWARE_REFUSED(ExitCode.REFUSED),
    COPY_INCOMPLETE(ExitCode.FAILURE),
    HOST_COMMAND_FAILED(ExitCode.FAILURE);

    private final ExitCode exitCode;

    HostProblem(ExitCode exitCode) {
        this.exitCode = exitCode;
    }

    public ExitCode exitCode() {
        return exitCode;
    }
}
