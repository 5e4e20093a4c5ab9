package io.raftkv.disk;

import java.io.IOException;

/** Text that is not in the encoding that it should have. */
public final class TextEncodingException extends IOException {
    private static final long serialVersionUID = 1L;

    private final String file;
    private final long line;
    private final String reason;

    TextEncodingException(String file, long line, String reason) {
        super(file + ": " + reason);
        this.file = file;
        this.line = line;
        this.reason = reason;
    }

    public String file() {
        return file;
    }

    /** Counted from 1. */
    public long line() {
        return line;
    }

    /** What is wrong, in which line, and the remedy; for a message that names the file itself. */
    public String reason() {
        return reason;
    }
}
