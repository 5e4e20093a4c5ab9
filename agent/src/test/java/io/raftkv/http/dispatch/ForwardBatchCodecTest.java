package io.raftkv.http.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.util.BufferUtil;
import org.junit.jupiter.api.Test;

final class ForwardBatchCodecTest {
    private static final HttpFields HEADERS = HttpFields.build().add("a", "é").asImmutable();
    private static final List<ForwardedRequest> REQUESTS =
            List.of(new ForwardedRequest("PUT", "/k", HEADERS, new byte[] {7}));
    private static final List<ForwardedResponse> RESPONSES =
            List.of(new ForwardedResponse(1, 201, HEADERS, new byte[] {7}));

    /** Members of different versions exchange these bytes. */
    @Test
    void shouldKeepTheWireFormat() {
        String headersAndBody = "00000001" + "0000000161" + "00000002c3a9" + "0000000107";

        assertThat(HexFormat.of().formatHex(ForwardBatchCodec.encodeRequests(REQUESTS)))
                .isEqualTo("00000003505554" + "000000022f6b" + headersAndBody);
        assertThat(HexFormat.of().formatHex(responseBytes()))
                .isEqualTo("0000001c" + "00000001" + "000000c9" + headersAndBody);
    }

    @Test
    void shouldLeavePartialResponseInTheBuffer() {
        byte[] one = responseBytes();
        for (int partial = 0; partial < one.length; partial++) {
            ByteBuffer in = ByteBuffer.allocate(2 * one.length)
                    .put(one)
                    .put(one, 0, partial)
                    .flip();

            assertThat(ForwardBatchCodec.decodeResponses(in))
                    .extracting(response -> response.headers().get("a"))
                    .containsExactly("é");
            assertThat(in.remaining()).isEqualTo(partial);
        }
    }

    @Test
    void shouldDecodeOrRejectEverySingleByteChange() {
        assertThat(countRejections(ForwardBatchCodec.encodeRequests(REQUESTS), ForwardBatchCodec::decodeRequests))
                .isPositive();
        assertThat(countRejections(responseBytes(), ForwardBatchCodec::decodeResponses))
                .isPositive();
    }

    private static int countRejections(byte[] valid, Consumer<ByteBuffer> decoder) {
        int rejections = 0;
        for (int change = 0; change < valid.length * 256; change++) {
            try {
                decoder.accept(ByteBuffer.wrap(valid.clone()).put(change / 256, (byte) change));
            } catch (IllegalArgumentException expected) {
                rejections++;
            }
        }
        return rejections;
    }

    private static byte[] responseBytes() {
        return BufferUtil.toArray(ForwardBatchCodec.encodeResponses(RESPONSES));
    }
}
