package io.raftkv.disk;

import java.io.IOException;

/** Signals that a file is not validly encoded text. */
public final class TextEncodingException extends IOException {
    private static final long serialVersionUID = 1L;

    private final long line;

    TextEncodingException(String file, long line) {
        super(file + ": " + reason(line));
        this.line = line;
    }

    /** Returns the problem, line number and remedy, for a message that already names the file. */
    public String reason() {
        return reason(line);
    }

    private static String reason(long line) {
        return "line " + line + " is not UTF-8: save the file as uncompressed UTF-8 text";
    }
}
