package io.raftkv.http.etcd;

import static io.raftkv.it.clients.EtcdMessages.deleteOf;
import static io.raftkv.it.clients.EtcdMessages.op;
import static io.raftkv.it.clients.EtcdMessages.prefixOf;
import static io.raftkv.it.clients.EtcdMessages.putOf;
import static io.raftkv.it.clients.EtcdMessages.rangeOf;
import static io.raftkv.it.clients.EtcdMessages.revisionIs;
import static io.raftkv.it.clients.EtcdMessages.txnOf;
import static io.raftkv.it.clients.EtcdMessages.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.ibm.etcd.api.RequestOp;
import com.ibm.etcd.api.TxnRequest;
import io.raftkv.api.ApiException;
import io.raftkv.campaign.Campaign;
import io.raftkv.campaign.Fuzzer;
import io.raftkv.command.ClockReading;
import io.raftkv.command.Command;
import io.raftkv.command.CommandCodec;
import io.raftkv.command.CommandGroup;
import io.raftkv.http.etcd.proto.Etcd;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that arbitrary input yields either a valid command or an error for the client. */
@Tag("seeded")
final class GrpcFuzzTest {
    private static final int MESSAGE_BYTES_MAX = 300;
    private static final byte[] TRANSACTION = GrpcFraming.encode(txnOf(
                    op(putOf("a", "value").setLease(-1).setPrevKv(true)),
                    op(prefixOf("b")
                            .setLimit(Long.MIN_VALUE)
                            .setSortOrderValue(2)
                            .setSortTargetValue(3)
                            .setMinModRevision(Long.MAX_VALUE)
                            .setMaxCreateRevision(-1)))
            .addCompare(revisionIs("a", -1).setResultValue(1).setRangeEnd(utf8("c")))
            .addFailure(RequestOp.newBuilder()
                    .setRequestTxn(txnOf(op(deleteOf(prefixOf("c")).setPrevKv(true)))))
            .build());

    @Test
    void shouldConvertOrRejectMutatedTransactions() throws Exception {
        AtomicInteger accepted = new AtomicInteger();
        Fuzzer.of("mutated etcd transactions", 10_000, TRANSACTION).run(ApiException.class, frame -> {
            convert(frame);
            accepted.incrementAndGet();
        });

        assertThat(accepted).hasValueGreaterThan(100);
    }

    @Test
    void shouldSplitInputIndependentlyOfChunkSizes() {
        Campaign.of("gRPC frames", 1000, 100_000).forEachSeed(seed -> {
            Random random = new Random(seed);
            List<String> frames = random.ints(8, 0, 5)
                    .mapToObj(size -> HexFormat.of()
                            .formatHex(GrpcFraming.encode(rangeOf("k".repeat(size * random.nextInt(70)))
                                    .build())))
                    .toList();
            byte[] input = HexFormat.of().parseHex(String.join("", frames));
            byte[] damaged = Fuzzer.mutate(input, random);

            assertThat(split(input, () -> random.nextInt(12))).isEqualTo(frames);
            assertThat(split(damaged, () -> random.nextInt(12))).isEqualTo(split(damaged, () -> damaged.length));
        });
    }

    @Test
    void shouldRejectMessagesThatWouldExhaustHeapOrStack() {
        // These bytes encode an empty operation and the start of a group.
        for (String field : List.of("1200", "7b")) {
            byte[] message = HexFormat.of().parseHex(field.repeat(500_000));
            byte[] frame = ByteBuffer.allocate(5 + message.length)
                    .put((byte) 0)
                    .putInt(message.length)
                    .put(message)
                    .array();

            assertThatThrownBy(() -> GrpcFraming.decode(frame, Etcd.TxnRequest.getDefaultInstance()))
                    .isInstanceOf(ApiException.class);
        }
    }

    @Test
    void shouldCountTheFieldsAndLevelsOfNestedTransactionsBeforeParsing() {
        TxnRequest.Builder deep = txnOf();
        for (int level = 0; level < 10; level++) {
            deep = txnOf(RequestOp.newBuilder().setRequestTxn(deep).build());
        }
        byte[] tooDeep = GrpcFraming.encode(deep.build());
        byte[] tooWide = GrpcFraming.encode(txnOf(RequestOp.newBuilder()
                        .setRequestTxn(
                                txnOf().addAllSuccess(Collections.nCopies(10_000, RequestOp.getDefaultInstance())))
                        .build())
                .build());

        assertThatThrownBy(() -> GrpcFraming.decode(tooDeep, Etcd.TxnRequest.getDefaultInstance()))
                .hasMessageContaining("only 8 levels");
        assertThatThrownBy(() -> GrpcFraming.decode(tooWide, Etcd.TxnRequest.getDefaultInstance()))
                .hasMessageContaining("too many operations");
    }

    /**
     * Also checks that an accepted command survives encoding, because an undecodable log entry would stop every node.
     */
    private static void convert(byte[] frame) {
        Command command =
                new EtcdRequests(16).transaction(GrpcFraming.decode(frame, Etcd.TxnRequest.getDefaultInstance()));
        CommandGroup group = new CommandGroup(1, new ClockReading(1, 1), List.of(command));
        assertThat(CommandCodec.decode(CommandCodec.encode(group))).isEqualTo(group);
    }

    private static List<String> split(byte[] input, IntSupplier chunkBytes) {
        GrpcFrameSplitter splitter = new GrpcFrameSplitter(MESSAGE_BYTES_MAX);
        List<String> results = new ArrayList<>();
        try {
            int offset = 0;
            while (offset < input.length) {
                int length = Math.min(chunkBytes.getAsInt(), input.length - offset);
                splitter.accept(ByteBuffer.wrap(input, offset, length), frame -> {
                    assertThat(frame.length).isLessThanOrEqualTo(GrpcFraming.PREFIX_BYTES + MESSAGE_BYTES_MAX);
                    results.add(HexFormat.of().formatHex(frame));
                });
                offset += length;
            }
            if (splitter.isInsideFrame()) {
                results.add("incomplete");
            }
        } catch (ApiException rejected) {
            results.add(rejected.getMessage());
        }
        return results;
    }
}
