package io.raftkv.ctl.base.host;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/** Captures the first bytes of a stream and records whether the rest was truncated. Thread-safe. */
final class BoundedOutputStream extends OutputStream {
    private final ByteArrayOutputStream captured = new ByteArrayOutputStream();
    private final int bytesMax;
    private boolean overflow;

    BoundedOutputStream(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    @Override
    public synchronized void write(int single) {
        write(new byte[] {(byte) single}, 0, 1);
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) {
        int accepted = Math.min(length, bytesMax - captured.size());
        captured.write(bytes, offset, accepted);
        overflow |= accepted < length;
    }

    synchronized boolean isOverflow() {
        return overflow;
    }

    synchronized byte[] bytes() {
        return captured.toByteArray();
    }

    /** Returns the output for display, with secrets redacted. */
    String redactedText() {
        return HostOutputRedactor.of(new String(bytes(), StandardCharsets.UTF_8))
                .strip();
    }
}
