package io.raftkv.http.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkv.api.ApiException;
import io.raftkv.campaign.Campaign;
import io.raftkv.campaign.Fuzzer;
import io.raftkv.http.etcd.proto.Etcd;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("seeded")
final class GatewayJsonTest {
    private static final String TRANSACTION = """
            {"compare": [{"key": "YQ==", "target": "MOD", "result": 1, "modRevision": "-1", "note": "} \\" \\\\"}],
             "failure": [{"request_txn": {"success": [{"request_put": {"key": "-_8", "lease": 1e3, "prev_kv": true}}]}}]}
            """;

    @Test
    void shouldWriteAnyRangeInBoundedSlicesThatParseToTheSameMessage() {
        Campaign.of("gateway responses", 100, 10_000).forEachSeed(seed -> {
            Random random = new Random(seed);
            List<Etcd.RangeResponse> parts = new ArrayList<>(List.of(
                    Etcd.RangeResponse.newBuilder().setCount(random.nextInt(2)).build()));
            for (int i = random.nextInt(4); i > 0; i--) {
                Etcd.RangeResponse.Builder part = Etcd.RangeResponse.newBuilder();
                for (int k = random.nextInt(200); k > 0; k--) {
                    byte[] value = new byte[random.nextInt(100) == 0 ? 3072 * random.nextInt(60) : random.nextInt(300)];
                    random.nextBytes(value);
                    part.addKvsBuilder().setValue(ByteString.copyFrom(value)).setLease(random.nextInt(3) - 1);
                }
                parts.add(part.build());
            }
            Etcd.RangeResponse.Builder whole = Etcd.RangeResponse.newBuilder();
            parts.forEach(whole::mergeFrom);

            JsonTranscoder transcoder = new JsonTranscoder(Etcd.RangeResponse.getDescriptor(), false);
            ByteArrayOutputStream json = new ByteArrayOutputStream();
            int rest = whole.build().getSerializedSize() - parts.get(0).getSerializedSize();
            transcode(transcoder, GrpcFraming.encodeStart(rest, parts.get(0)), json);
            for (Etcd.RangeResponse part : parts.subList(1, parts.size())) {
                transcode(transcoder, part.toByteArray(), json);
            }

            assertThat(json.toString(UTF_8)).endsWith("}\n").hasLineCount(1);
            assertThat(JsonMessageParser.parse(json.toByteArray(), whole.getDefaultInstanceForType()))
                    .isEqualTo(whole.build());
        });
    }

    @Test
    void shouldConvertOrRejectMutatedRequestsWhereverTheInputIsSplit() throws Exception {
        assertThat(split(TRANSACTION.repeat(2).getBytes(UTF_8), 1))
                .hasSize(2)
                .allMatch(Etcd.TxnRequest.class::isInstance);
        Fuzzer.of("gateway requests", 3000, TRANSACTION.repeat(2)).run(ApiException.class, input -> {
            int chunkBytes = 1 + Math.floorMod(Arrays.hashCode(input), 20);
            assertThat(split(input, chunkBytes)).isEqualTo(split(input, input.length));
        });
    }

    private static void transcode(JsonTranscoder transcoder, byte[] part, ByteArrayOutputStream json)
            throws IOException {
        transcoder.feed(ByteBuffer.wrap(part));
        do {
            byte[] slice = transcoder.nextSlice();
            assertThat(slice.length).isLessThan(48 << 10);
            json.write(slice);
        } while (transcoder.hasInput());
    }

    /** Returns the messages, and the error that ended the stream. */
    private static List<Object> split(byte[] input, int chunkBytes) {
        FrameSplitter splitter = new JsonFrameSplitter(GatewayRoute.of("kv/txn").orElseThrow(), 200);
        List<Object> results = new ArrayList<>();
        try {
            for (int offset = 0; offset < input.length; offset += chunkBytes) {
                splitter.accept(
                        ByteBuffer.wrap(input, offset, Math.min(chunkBytes, input.length - offset)),
                        frame -> results.add(GrpcFraming.decode(frame, Etcd.TxnRequest.getDefaultInstance())));
            }
        } catch (ApiException rejected) {
            results.add(rejected.getMessage());
        }
        return results;
    }
}
