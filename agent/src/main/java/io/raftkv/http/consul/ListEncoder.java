package io.raftkv.http.consul;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import io.raftkv.api.Json;
import io.raftkv.http.ConsulError;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.Semaphore;

/**
 * Encodes a JSON array within a memory limit. Consul's lists have no pages, so a list above the limit fails. Adding an
 * element may block, so only the threads for scans may use this class.
 */
final class ListEncoder implements AutoCloseable {
    private static final long BYTES_MAX =
            Math.min(64L << 20, Runtime.getRuntime().maxMemory() / 16);
    private static final int SMALL_BYTES_MAX = 256 << 10;

    /**
     * Admits one large list at a time. The response budget covers only finished lists, and one change can wake enough
     * queries to start a list on every CPU.
     */
    private static final Semaphore LARGE_LIST = new Semaphore(1, true);

    private final ByteArrayBuilder body = new ByteArrayBuilder();
    private final JsonGenerator json;
    private boolean large;

    @FunctionalInterface
    interface Element {
        void writeTo(JsonGenerator json) throws IOException;
    }

    ListEncoder() {
        try {
            json = Json.mapper().createGenerator(body);
            json.writeStartArray();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void add(Element element) {
        write(element);
        if (body.size() > BYTES_MAX) {
            throw ConsulError.verbatim(
                    "the list is larger than " + (BYTES_MAX >> 20) + " MiB: use a longer prefix, or use raftkvctl");
        }
        if (!large && body.size() > SMALL_BYTES_MAX) {
            LARGE_LIST.acquireUninterruptibly();
            large = true;
        }
    }

    boolean isEmpty() {
        return json.getOutputContext().getEntryCount() == 0;
    }

    byte[] finish() {
        write(JsonGenerator::writeEndArray);
        write(JsonGenerator::close);
        return body.toByteArray();
    }

    private void write(Element element) {
        try {
            element.writeTo(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        if (large) {
            LARGE_LIST.release();
        }
    }
}
