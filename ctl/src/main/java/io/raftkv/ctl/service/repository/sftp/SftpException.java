package io.raftkv.ctl.service.repository.sftp;

import java.io.IOException;
import net.schmizz.sshj.sftp.Response.StatusCode;
import net.schmizz.sshj.sftp.SFTPException;

/** Signals that the SFTP server rejected a request. */
final class SftpException extends IOException {
    private static final long serialVersionUID = 1L;

    private final StatusCode code;

    SftpException(SFTPException status) {
        super(status.getMessage(), status);
        this.code = status.getStatusCode();
    }

    boolean isMissing() {
        return code == StatusCode.NO_SUCH_FILE || code == StatusCode.NO_SUCH_PATH;
    }

    boolean isDenied() {
        return code == StatusCode.PERMISSION_DENIED;
    }

    /** OpenSSH sends {@code BAD_MESSAGE} when a request does not apply to the file's type. */
    boolean isUnsupported() {
        return code == StatusCode.OP_UNSUPPORTED || code == StatusCode.BAD_MESSAGE;
    }
}
