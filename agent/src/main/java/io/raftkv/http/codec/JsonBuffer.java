package io.raftkv.http.codec;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import com.google.common.base.Throwables;
import io.raftkv.api.Json;
import io.raftkv.limit.WorkingMemory;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/** Encodes a JSON response in a request's {@link WorkingMemory}. */
public final class JsonBuffer {
    private final ByteArrayBuilder body = new ByteArrayBuilder();
    private final JsonGenerator json;

    @FunctionalInterface
    public interface Content {
        void writeTo(JsonGenerator json) throws IOException;
    }

    public JsonBuffer(WorkingMemory memory) {
        OutputStream metered = new OutputStream() {
            @Override
            public void write(int next) {
                write(new byte[] {(byte) next}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) {
                memory.charge(2L * length); // toBytes makes a copy
                body.write(bytes, offset, length);
            }
        };
        try {
            json = Json.mapper().createGenerator(metered).setRootValueSeparator(null);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static byte[] encode(WorkingMemory memory, Content content) {
        return new JsonBuffer(memory).write(content).toBytes();
    }

    public JsonBuffer write(Content content) {
        try {
            content.writeTo(json);
            return this;
        } catch (IOException e) {
            // The object mapper wraps the exception of a failed charge.
            Throwables.throwIfUnchecked(Throwables.getRootCause(e));
            throw new UncheckedIOException(e);
        }
    }

    public int size() {
        return body.size() + json.getOutputBuffered();
    }

    /** Ends the JSON, and returns it. */
    public byte[] toBytes() {
        return write(JsonGenerator::close).body.toByteArray();
    }
}
