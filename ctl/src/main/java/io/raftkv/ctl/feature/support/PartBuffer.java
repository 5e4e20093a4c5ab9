package io.raftkv.ctl.feature.support;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.output.TerminalEscaper;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Buffers the lines of one bundle part, oldest first. All input is redacted by {@link Redactor}, and the oldest lines
 * are dropped above the size limit. One thread may read while another appends.
 */
final class PartBuffer {
    static final int BYTES_MAX = 16 << 20;

    private final Deque<byte[]> lines = new ArrayDeque<>();
    private int sizeBytes;
    private boolean truncated;

    void appendText(String appendText) {
        appendText.lines().forEach(line -> add(TerminalEscaper.escapeMessage(Redactor.redactLine(line))));
    }

    /** Appends the value as a JSON document that makes up the whole file. */
    void appendJson(Object value) {
        add(redact(value).toPrettyString());
    }

    /** Appends the value as one line of JSON. */
    void appendJsonLine(Object value) {
        add(Json.text(redact(value)));
    }

    private static JsonNode redact(Object value) {
        return Redactor.redactJson(Json.mapper().valueToTree(value));
    }

    private synchronized void add(String line) {
        byte[] bytes = (line + "\n").getBytes(StandardCharsets.UTF_8);
        lines.add(bytes);
        sizeBytes += bytes.length;
        while (sizeBytes > BYTES_MAX) {
            sizeBytes -= lines.remove().length;
            truncated = true;
        }
    }

    /** Records that the source omitted older lines. */
    synchronized void markTruncated() {
        truncated = true;
    }

    synchronized boolean isTruncated() {
        return truncated;
    }

    @Override
    public synchronized String toString() {
        ByteArrayOutputStream all = new ByteArrayOutputStream(sizeBytes);
        lines.forEach(all::writeBytes);
        return all.toString(StandardCharsets.UTF_8);
    }
}
