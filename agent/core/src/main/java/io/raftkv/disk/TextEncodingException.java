package io.raftkv.disk;

import java.io.IOException;

/** Signals that a text file is not validly encoded. */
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

    /** Returns the one-based line number. */
    public long line() {
        return line;
    }

    /** Returns the problem, line number and remedy, for a message that already names the file. */
    public String reason() {
        return reason;
    }
}
