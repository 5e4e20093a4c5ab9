package io.raftkv.ctl.service.backup;

/**
 * Signals that the restored data does not match the backup's expected contents. Other drill failures do not imply a bad
 * backup.
 */
public final class UnrestorableException extends Exception {
    private static final long serialVersionUID = 1L;

    public UnrestorableException(String reason) {
        super(reason);
    }
}
