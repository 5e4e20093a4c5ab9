package io.raftkv.wal;

/** Not a header; the position inside it says where it fails. */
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
