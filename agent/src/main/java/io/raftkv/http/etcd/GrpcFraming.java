package io.raftkv.http.etcd;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.raftkv.http.codec.EtcdError;
import io.raftkv.http.codec.QueryParameters;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/** Encodes and decodes gRPC messages: a compression flag, a four-byte length, and a protobuf message. */
final class GrpcFraming {
    static final int PREFIX_BYTES = 5;

    private GrpcFraming() {}

    /** Returns the length of the message that follows a prefix. */
    static int messageLength(byte[] prefix, int lengthMax) {
        if (prefix[0] != 0) {
            throw EtcdRequests.unimplemented("compressed messages");
        }
        int length = ByteBuffer.wrap(prefix).getInt(1);
        if (length < 0 || length > lengthMax) {
            throw EtcdError.REQUEST_TOO_LARGE.exception();
        }
        return length;
    }

    /** @throws ApiException unless the frame contains exactly one valid message */
    static <T extends Message> T decode(byte[] frame, T prototype) {
        int length = frame.length - PREFIX_BYTES;
        if (length < 0 || messageLength(frame, Integer.MAX_VALUE) != length) {
            throw QueryParameters.badRequest("the request is not exactly one gRPC message");
        }
        try {
            countFields(
                    CodedInputStream.newInstance(frame, PREFIX_BYTES, length),
                    prototype.getDescriptorForType(),
                    new MessageBudget(),
                    0);
            CodedInputStream input =
                    UnsafeByteOperations.unsafeWrap(frame, PREFIX_BYTES, length).newCodedInput();
            input.enableAliasing(true);
            @SuppressWarnings("unchecked") // A generated message's parser returns the message's own type.
            T message = (T) DiscardUnknownFieldsParser.wrap(prototype.getParserForType())
                    .parseFrom(input);
            input.checkLastTagWas(0);
            return message;
        } catch (IOException e) {
            throw QueryParameters.badRequest("the request is not a valid protobuf message for this RPC");
        }
    }

    private static void countFields(CodedInputStream input, Descriptor type, MessageBudget budget, int depth)
            throws IOException {
        while (!input.isAtEnd()) {
            budget.countField(depth);
            int tag = input.readTag();
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (field != null
                    && field.getType() == FieldDescriptor.Type.MESSAGE
                    && WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                int outerLimit = input.pushLimit(input.readRawVarint32());
                countFields(input, field.getMessageType(), budget, depth + 1);
                input.popLimit(outerLimit);
            } else {
                input.skipField(tag);
            }
        }
    }

    static byte[] encode(MessageLite message) {
        return encodeStart(0, message);
    }

    /**
     * Encodes the first fields of a message, to which the remaining fields can be appended. The elements of a repeated field
     * must follow each other, because the gateway writes them as one array.
     */
    static byte[] encodeStart(int remainingBytes, MessageLite... parts) {
        int length = 0;
        for (MessageLite fields : parts) {
            length += fields.getSerializedSize();
        }
        byte[] frame = new byte[PREFIX_BYTES + length];
        ByteBuffer.wrap(frame).putInt(1, length + remainingBytes);
        CodedOutputStream output = CodedOutputStream.newInstance(frame, PREFIX_BYTES, length);
        try {
            for (MessageLite fields : parts) {
                fields.writeTo(output);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return frame;
    }
}
