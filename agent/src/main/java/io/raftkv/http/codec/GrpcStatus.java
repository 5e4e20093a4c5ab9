package io.raftkv.http.codec;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.PreEncodedHttpField;

/** The outcome of an RPC. It is sent as trailers, or as the headers of a response without messages. */
public record GrpcStatus(GrpcCode code, String message) implements ProtocolError {
    public static final HttpField CONTENT_TYPE = new PreEncodedHttpField(HttpHeader.CONTENT_TYPE, "application/grpc");
    public static final String CODE_HEADER = "grpc-status";
    public static final String MESSAGE_HEADER = "grpc-message";
    public static final HttpFields OK =
            HttpFields.build().put(CODE_HEADER, GrpcCode.OK.number).asImmutable();

    /** Returns the error in the headers or trailers of one of this node's own responses. */
    public static Optional<GrpcStatus> errorIn(HttpFields fields) {
        HttpField code = fields.getField(CODE_HEADER);
        if (code == null || code.getIntValue() == GrpcCode.OK.number) {
            return Optional.empty();
        }
        String escaped = fields.get(MESSAGE_HEADER);
        return Optional.of(new GrpcStatus(
                GrpcCode.of(code.getIntValue()),
                new String(
                        PercentEncoding.decode(escaped, 0, escaped.length(), false)
                                .unsafeArray(),
                        StandardCharsets.UTF_8)));
    }

    @Override
    public int status() {
        return 200;
    }

    @Override
    public HttpField contentType() {
        return CONTENT_TYPE;
    }

    @Override
    public byte[] body() {
        return new byte[0];
    }

    @Override
    public HttpFields headers() {
        return HttpFields.build().put(CODE_HEADER, code.number).put(MESSAGE_HEADER, escapedMessage());
    }

    /** Escapes only the bytes that gRPC requires, because the Node.js client does not decode escaped punctuation. */
    private String escapedMessage() {
        StringBuilder escaped = new StringBuilder();
        for (byte next : message.strip().getBytes(StandardCharsets.UTF_8)) {
            if (next >= ' ' && next <= '~' && next != '%') {
                escaped.append((char) next);
            } else {
                escaped.append("%%%02X".formatted(next));
            }
        }
        return escaped.toString();
    }
}
