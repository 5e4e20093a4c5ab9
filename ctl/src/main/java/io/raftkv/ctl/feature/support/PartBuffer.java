package io.raftkv.ctl.feature.support;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.output.TerminalEscaper;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The lines of one part, oldest first. Whatever is added passes {@link Redactor}. Above its bound, the oldest lines go. One
 * thread may read while another still adds.
 */
final class PartBuffer {
    static final int BYTES_MAX = 16 << 20;

    private final Deque<byte[]> lines = new ArrayDeque<>();
    private int sizeBytes;
    private boolean shortened;

    void text(String text) {
        text.lines().forEach(line -> add(TerminalEscaper.ofMessage(Redactor.text(line))));
    }

    /** As JSON, for a file that has nothing else. */
    void document(Object value) {
        add(masked(value).toPrettyString());
    }

    /** As JSON on one line. */
    void entry(Object value) {
        add(Json.text(masked(value)));
    }

    private static JsonNode masked(Object value) {
        return Redactor.texts(Json.mapper().valueToTree(value));
    }

    private synchronized void add(String line) {
        byte[] bytes = (line + "\n").getBytes(StandardCharsets.UTF_8);
        lines.add(bytes);
        sizeBytes += bytes.length;
        while (sizeBytes > BYTES_MAX) {
            sizeBytes -= lines.remove().length;
            shortened = true;
        }
    }

    /** The source has older lines than those that it gives. */
    synchronized void shorten() {
        shortened = true;
    }

    synchronized boolean isShortened() {
        return shortened;
    }

    @Override
    public synchronized String toString() {
        ByteArrayOutputStream all = new ByteArrayOutputStream(sizeBytes);
        lines.forEach(all::writeBytes);
        return all.toString(StandardCharsets.UTF_8);
    }
}
