package io.raftkv.ctl.service.repository.sftp;

import java.io.IOException;

/** Signals that the SFTP server rejected a request. */
final class SftpException extends IOException {
    private static final long serialVersionUID = 1L;

    private final int code;

    SftpException(int code, String message) {
        super(message);
        this.code = code;
    }

    /** Status codes of protocol version 3. Codes from later versions are also recognized. */
    private static final int NO_SUCH_FILE = 2;

    private static final int PERMISSION_DENIED = 3;
    /** Sent by OpenSSH when a request does not apply to the file's type. */
    private static final int BAD_MESSAGE = 5;

    private static final int UNSUPPORTED = 8;
    private static final int NO_SUCH_PATH = 10;

    boolean isMissing() {
        return code == NO_SUCH_FILE || code == NO_SUCH_PATH;
    }

    boolean isDenied() {
        return code == PERMISSION_DENIED;
    }

    boolean isUnsupported() {
        return code == UNSUPPORTED || code == BAD_MESSAGE;
    }
}
