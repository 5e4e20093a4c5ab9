package io.raftkv.wal;

/** Signals an invalid segment header, and gives the defect's offset within it. */
final class MalformedHeaderException extends Exception {
    private static final long serialVersionUID = 1L;

    private final int offset;

    MalformedHeaderException(int offset, String reason) {
        super(reason);
        this.offset = offset;
    }

    int offset() {
        return offset;
    }
}
