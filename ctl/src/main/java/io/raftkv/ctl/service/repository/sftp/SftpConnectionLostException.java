package io.raftkv.ctl.service.repository.sftp;

import io.raftkv.ctl.base.host.HostException;
import io.raftkv.ctl.base.host.HostProblem;
import io.raftkv.ctl.base.output.RemoteStorageException;
import java.io.IOException;

/** Nothing more comes over this connection; another one may work. */
final class SftpConnectionLostException extends IOException {
    private static final long serialVersionUID = 1L;

    final transient HostException reason;

    SftpConnectionLostException(HostException reason) {
        super(reason.getMessage(), reason);
        this.reason = reason;
    }

    /** Whether another connection may bring what this one did not: it was cut, and nobody refused us. */
    boolean isRetryable() {
        return reason.problem() == HostProblem.HOST_UNREACHABLE;
    }

    RemoteStorageException toUserError() {
        return new RemoteStorageException(
                reason.exitCode(), reason.getMessage(), reason.remedy().orElse(null), reason);
    }
}
