package io.raftkv.http.etcd;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.List;

/**
 * Converts gRPC responses to lines of JSON, guided by their descriptor. It produces a slice at a time, so a slow client
 * holds one slice, however large the response is. A message may arrive in parts that end between its top-level fields.
 * Not thread-safe.
 */
final class JsonTranscoder {
    private static final JsonFactory JSON = new JsonFactory();

    private static final int SLICE_BYTES = 32 << 10;

    /** A multiple of three, so that the parts of a value join without padding. */
    private static final int BASE64_PART_BYTES = 3 << 10;

    private final Descriptor type;
    private final boolean wrapsResults;

    /** The messages that have begun, innermost first. */
    private final Deque<OpenMessage> open = new ArrayDeque<>();

    private CodedInputStream input = CodedInputStream.newInstance(new byte[0]);
    private long bytesBeforeInput;
    private int valueBytesLeft;

    // These fields are null between messages, so that an idle stream holds no buffers.
    private ByteArrayOutputStream output;
    private JsonGenerator json;

    private static final class OpenMessage {
        final Descriptor type;
        final long end;

        /** The repeated field whose array is open, or {@code null}. */
        FieldDescriptor array;

        OpenMessage(Descriptor type, long end) {
            this.type = type;
            this.end = end;
        }
    }

    JsonTranscoder(Descriptor type, boolean wrapsResults) {
        this.type = type;
        this.wrapsResults = wrapsResults;
    }

    /** Returns the length of the line for a message's parts, without keeping that line. */
    long lineLength(List<ByteBuffer> parts) throws IOException {
        JsonTranscoder counter = new JsonTranscoder(type, wrapsResults);
        long length = 0;
        for (ByteBuffer part : parts) {
            counter.feed(part);
            while (counter.hasInput()) {
                length += counter.nextSlice().length;
            }
        }
        return length;
    }

    boolean isInsideLine() {
        return !open.isEmpty();
    }

    /** Sets the next input, after {@link #nextSlice} has used up the last. */
    void feed(ByteBuffer part) {
        bytesBeforeInput = position();
        input = CodedInputStream.newInstance(part);
    }

    boolean hasInput() throws IOException {
        return !input.isAtEnd();
    }

    /** Returns the next slice, which is empty if it needs more input. */
    byte[] nextSlice() throws IOException {
        while (hasInput()) {
            advance();
            while (!open.isEmpty() && open.peek().end == position()) {
                endArray(open.pop());
                json.writeEndObject();
            }
            if (open.isEmpty()) {
                return endLine();
            }
            if (output.size() >= SLICE_BYTES) {
                byte[] slice = output.toByteArray();
                output.reset();
                return slice;
            }
        }
        return new byte[0];
    }

    private void advance() throws IOException {
        if (open.isEmpty()) {
            beginLine();
        } else if (valueBytesLeft > 0) {
            continueValue();
        } else {
            int tag = input.readTag();
            FieldDescriptor field = open.peek().type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (field == null) {
                input.skipField(tag); // from a newer leader
            } else {
                beginField(open.peek(), field);
                writeValue(field);
            }
        }
    }

    private void beginLine() throws IOException {
        int length =
                ByteBuffer.wrap(input.readRawBytes(GrpcFraming.PREFIX_BYTES)).getInt(1);
        output = new ByteArrayOutputStream();
        json = JSON.createGenerator(output);
        if (wrapsResults) {
            json.writeStartObject();
            json.writeFieldName("result");
        }
        beginMessage(type, length);
    }

    private byte[] endLine() throws IOException {
        if (wrapsResults) {
            json.writeEndObject();
        }
        json.writeRaw('\n');
        json.close();
        byte[] line = output.toByteArray();
        json = null;
        output = null;
        if (!hasInput()) {
            feed(ByteBuffer.allocate(0));
        }
        return line;
    }

    private void beginMessage(Descriptor message, int length) throws IOException {
        json.writeStartObject();
        open.push(new OpenMessage(message, position() + length));
    }

    private void beginField(OpenMessage message, FieldDescriptor field) throws IOException {
        if (!field.equals(message.array)) {
            endArray(message);
            json.writeFieldName(field.getName());
            if (field.isRepeated()) {
                json.writeStartArray();
                message.array = field;
            }
        }
    }

    private void endArray(OpenMessage message) throws IOException {
        if (message.array != null) {
            json.writeEndArray();
            message.array = null;
        }
    }

    private void writeValue(FieldDescriptor field) throws IOException {
        switch (field.getType()) {
            case MESSAGE -> beginMessage(field.getMessageType(), input.readRawVarint32());
            case BOOL -> json.writeBoolean(input.readBool());
            case STRING -> json.writeString(input.readString());
            case INT64 -> json.writeString(Long.toString(input.readInt64()));
            case UINT64 -> json.writeString(Long.toUnsignedString(input.readUInt64()));
            case ENUM ->
                json.writeString(field.getEnumType()
                        .findValueByNumberCreatingIfUnknown(input.readEnum())
                        .getName());
            case BYTES -> {
                valueBytesLeft = input.readRawVarint32();
                json.writeRawValue("\"");
                continueValue();
            }
            default -> throw new IllegalStateException("no response has a field like " + field.getFullName());
        }
    }

    private void continueValue() throws IOException {
        int length = Math.min(valueBytesLeft, BASE64_PART_BYTES);
        json.writeRaw(Base64.getEncoder().encodeToString(input.readRawBytes(length)));
        valueBytesLeft -= length;
        if (valueBytesLeft == 0) {
            json.writeRaw('"');
        }
    }

    private long position() {
        return bytesBeforeInput + input.getTotalBytesRead();
    }
}
