package io.raftkv.ctl.service.repository.sftp;

import io.raftkv.ctl.base.host.HostException;
import io.raftkv.ctl.base.host.HostProblem;
import io.raftkv.ctl.base.output.RemoteStorageException;
import java.io.IOException;

/** Signals that the SFTP connection is no longer usable. A new connection may succeed. */
final class SftpConnectionLostException extends IOException {
    private static final long serialVersionUID = 1L;

    final transient HostException reason;

    SftpConnectionLostException(HostException reason) {
        super(reason.getMessage(), reason);
        this.reason = reason;
    }

    /** Returns whether reconnecting may help, which is the case if the connection was dropped and not rejected. */
    boolean isRetryable() {
        return reason.problem() == HostProblem.HOST_UNREACHABLE;
    }

    RemoteStorageException toUserError() {
        return new RemoteStorageException(
                reason.exitCode(), reason.getMessage(), reason.remedy().orElse(null), reason);
    }
}
