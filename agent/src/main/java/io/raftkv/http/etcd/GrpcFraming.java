package io.raftkv.http.etcd;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.raftkv.http.EtcdError;
import io.raftkv.http.QueryParameters;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/** Encodes and decodes gRPC messages: a compression flag, a four-byte length, and a protobuf message. */
final class GrpcFraming {
    static final int PREFIX_BYTES = 5;
    /** Two bytes can encode a field that takes a hundred bytes of heap, so fields are counted before they are parsed. */
    private static final int FIELDS_MAX = 1024;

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
    static <T extends Message> T decode(byte[] frame, Parser<T> parser) {
        int length = frame.length - PREFIX_BYTES;
        if (length < 0 || messageLength(frame, Integer.MAX_VALUE) != length) {
            throw QueryParameters.badRequest("the request is not exactly one gRPC message");
        }
        try {
            CodedInputStream fields = CodedInputStream.newInstance(frame, PREFIX_BYTES, length);
            for (int count = 0; !fields.isAtEnd() && fields.skipField(fields.readTag()); count++) {
                if (count == FIELDS_MAX) {
                    throw EtcdError.TOO_MANY_OPERATIONS.exception();
                }
            }
            CodedInputStream input =
                    UnsafeByteOperations.unsafeWrap(frame, PREFIX_BYTES, length).newCodedInput();
            input.enableAliasing(true);
            T message = DiscardUnknownFieldsParser.wrap(parser).parseFrom(input);
            input.checkLastTagWas(0);
            return message;
        } catch (IOException e) {
            throw QueryParameters.badRequest("the request is not a valid protobuf message for this RPC");
        }
    }

    static byte[] encode(MessageLite message) {
        return encodeStart(message, 0);
    }

    /** Encodes the first fields of a message. Protobuf allows the remaining fields to be appended in any order. */
    static byte[] encodeStart(MessageLite fields, int remainingBytes) {
        int length = fields.getSerializedSize();
        byte[] frame = new byte[PREFIX_BYTES + length];
        ByteBuffer.wrap(frame).putInt(1, length + remainingBytes);
        try {
            fields.writeTo(CodedOutputStream.newInstance(frame, PREFIX_BYTES, length));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return frame;
    }
}
