package io.raftkv.http.dispatch;

import io.raftkv.util.Check;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpStatus;

/**
 * Encodes the request and response bodies of {@code POST /cluster/forward}. Numbers are 32-bit big-endian integers.
 * Every other field is a length followed by that many bytes, and text is UTF-8.
 *
 * <pre>
 * request  = method target headers body
 * response = remaining-length position status headers body
 * headers  = count (name value)...
 * </pre>
 *
 * <p>Responses arrive in the order of their completion, and the position counts the requests from 0. The format has no
 * version number, so an incompatible change needs a new route. The decoders throw {@link IllegalArgumentException} for
 * malformed input.
 */
final class ForwardBatchCodec {
    static final int REQUESTS_MAX = 128;
    static final int HEADERS_MAX = 32;
    private static final int RESPONSE_BYTES_MAX = 16 << 20;
    private static final int INITIAL_CAPACITY = 4096;

    private ByteBuffer out = ByteBuffer.allocate(INITIAL_CAPACITY);

    private ForwardBatchCodec() {}

    static byte[] encodeRequests(List<ForwardedRequest> requests) {
        ForwardBatchCodec encoder = new ForwardBatchCodec();
        for (ForwardedRequest request : requests) {
            encoder.putText(request.method());
            encoder.putText(request.target());
            encoder.putHeaders(request.headers());
            encoder.putBytes(request.body());
        }
        return Arrays.copyOf(encoder.out.array(), encoder.out.position());
    }

    static List<ForwardedRequest> decodeRequests(ByteBuffer in) {
        List<ForwardedRequest> requests = new ArrayList<>();
        while (in.hasRemaining()) {
            Check.argument(requests.size() < REQUESTS_MAX, "too many requests");
            requests.add(new ForwardedRequest(getWord(in), getWord(in), getHeaders(in), getBytes(in)));
        }
        Check.argument(!requests.isEmpty(), "no requests");
        return requests;
    }

    static ByteBuffer encodeResponses(List<ForwardedResponse> responses) {
        ForwardBatchCodec encoder = new ForwardBatchCodec();
        for (ForwardedResponse response : responses) {
            int lengthOffset = encoder.out.position();
            encoder.putInt(0);
            encoder.putInt(response.position());
            encoder.putInt(response.status());
            encoder.putHeaders(response.headers());
            encoder.putBytes(response.body());
            encoder.out.putInt(lengthOffset, encoder.out.position() - lengthOffset - Integer.BYTES);
        }
        return encoder.out.flip();
    }

    /** Consumes the complete responses, and leaves a partial response at the end in the buffer. */
    static List<ForwardedResponse> decodeResponses(ByteBuffer in) {
        List<ForwardedResponse> responses = new ArrayList<>();
        while (in.remaining() >= Integer.BYTES
                && getInt(in.duplicate(), RESPONSE_BYTES_MAX) <= in.remaining() - Integer.BYTES) {
            int length = in.getInt();
            ByteBuffer frame = in.slice(in.position(), length);
            in.position(in.position() + length);
            responses.add(new ForwardedResponse(
                    getInt(frame, REQUESTS_MAX - 1),
                    getInt(frame, HttpStatus.MAX_CODE),
                    getHeaders(frame),
                    getBytes(frame)));
        }
        return responses;
    }

    /** The start of a response, with its whole encoded length. */
    record ResponseStart(int bytes, int position) {}

    /** Describes a partial response without consuming it, unless too little of it has arrived. */
    static Optional<ResponseStart> peekResponse(ByteBuffer in) {
        if (in.remaining() < 2 * Integer.BYTES) {
            return Optional.empty();
        }
        ByteBuffer start = in.duplicate();
        return Optional.of(
                new ResponseStart(Integer.BYTES + getInt(start, RESPONSE_BYTES_MAX), getInt(start, REQUESTS_MAX - 1)));
    }

    private void putHeaders(HttpFields headers) {
        putInt(headers.size());
        for (HttpField header : headers) {
            putText(header.getName());
            putText(header.getValue());
        }
    }

    private void putText(String text) {
        putBytes(text.getBytes(StandardCharsets.UTF_8));
    }

    private void putBytes(byte[] bytes) {
        putInt(bytes.length);
        reserve(bytes.length).put(bytes);
    }

    private void putInt(int value) {
        reserve(Integer.BYTES).putInt(value);
    }

    private ByteBuffer reserve(int bytes) {
        if (out.remaining() < bytes) {
            out = ByteBuffer.allocate(2 * out.capacity() + bytes).put(out.flip());
        }
        return out;
    }

    private static HttpFields getHeaders(ByteBuffer in) {
        int count = getInt(in, HEADERS_MAX);
        HttpFields.Mutable headers = HttpFields.build(count);
        for (int i = 0; i < count; i++) {
            headers.add(getText(in), getText(in));
        }
        return headers;
    }

    /** Reads a part of a request line. As in HTTP, it has no spaces or control characters, so it is safe to log. */
    private static String getWord(ByteBuffer in) {
        String word = getText(in);
        for (int i = 0; i < word.length(); i++) {
            Check.argument(word.charAt(i) > ' ', "a space or control character in a request line");
        }
        return word;
    }

    private static String getText(ByteBuffer in) {
        return new String(getBytes(in), StandardCharsets.UTF_8);
    }

    private static byte[] getBytes(ByteBuffer in) {
        byte[] bytes = new byte[getInt(in, in.remaining() - Integer.BYTES)];
        in.get(bytes);
        return bytes;
    }

    private static int getInt(ByteBuffer in, int max) {
        int value = in.remaining() < Integer.BYTES ? -1 : in.getInt();
        Check.argument(value >= 0 && value <= max, "a length or number is missing or out of range");
        return value;
    }
}
