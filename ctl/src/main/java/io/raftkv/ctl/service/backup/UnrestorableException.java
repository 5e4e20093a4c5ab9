package io.raftkv.ctl.service.backup;

/**
 * The restored data is not what the backup should hold. Any other failure of a drill does not mean a bad backup.
 */
public final class UnrestorableException extends Exception {
    private static final long serialVersionUID = 1L;

    public UnrestorableException(String reason) {
        super(reason);
    }
}
