package io.raftkv.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.campaign.Fuzzer;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the binary encoding of Raft log entries against each format version's golden file,
 * {@code testdata/command-vN/group.hex}. The commands' values are arbitrary.
 */
@Tag("seeded")
class CommandCodecTest {
    private static final CommandGroup GOLDEN = new CommandGroup(
            1_700_000_000_000L,
            List.of(
                    new Command.Write(
                            KeyNamespace.DATA,
                            List.of(
                                    new Condition.RevisionIs(Bytes.utf8("a"), (1L << 32) + 12),
                                    new Condition.Exists(Bytes.wrap(new byte[] {(byte) 0xff, 0}))),
                            List.of(
                                    new Mutation.Put(Bytes.utf8("a"), Bytes.wrap(new byte[] {0, 1, 2})),
                                    new Mutation.Delete(Bytes.utf8("b")))),
                    new Command.Write(
                            KeyNamespace.SYSTEM, List.of(), List.of(new Mutation.Put(Bytes.utf8("node"), Bytes.EMPTY))),
                    new Command.OpenEpoch(7)));

    @Test
    void shouldWriteVersionOneByteForByte() throws Exception {
        assertThat(CommandCodec.encode(GOLDEN)).isEqualTo(goldenBytes(1));
    }

    @Test
    void shouldReadVersionOne() throws Exception {
        assertThat(CommandCodec.decode(goldenBytes(1))).isEqualTo(GOLDEN);
    }

    @Test
    void shouldWriteAndReadVersionTwoByteForByte() throws Exception {
        CommandGroup timed = new CommandGroup(
                1_700_000_000_000L,
                new ClockReading(3, 60_000),
                List.of(
                        new Command.Write(
                                KeyNamespace.DATA,
                                List.of(),
                                List.of(
                                        new Mutation.Put(
                                                Bytes.utf8("a"), Bytes.utf8("1"), new ExpiryPolicy.Ttl(30_000)),
                                        new Mutation.Put(Bytes.utf8("b"), Bytes.EMPTY, new ExpiryPolicy.Session(58)))),
                        new Command.OpenSession(10_000, Bytes.utf8("web"), Bytes.utf8("op")),
                        new Command.EndSession(58, 3),
                        new Command.Expire(List.of(new Condition.RevisionIs(Bytes.utf8("a"), 12))),
                        Command.Expire.TICK));

        assertThat(CommandCodec.encode(timed)).isEqualTo(goldenBytes(2));
        assertThat(CommandCodec.decode(goldenBytes(2))).isEqualTo(timed);
        assertThat(CommandCodec.stampMillis(goldenBytes(2))).isEqualTo(1_700_000_000_000L);
    }

    @Test
    void shouldWriteAndReadVersionThreeByteForByte() throws Exception {
        Bytes key = Bytes.utf8("a");
        Bytes value = Bytes.utf8("1");
        Mutation flagged = new Mutation.Put(key, value, new ExpiryPolicy.Ttl(30_000), -1);
        SessionOptions options = new SessionOptions(true, 1_000_000_000, Bytes.utf8("5s"), Bytes.utf8("n1"));
        List<TransactionStep> steps = Arrays.stream(StepType.values())
                .map(type -> new TransactionStep(type, key, value, 7, 12, 58))
                .toList();
        CommandGroup group = new CommandGroup(
                1_700_000_000_000L,
                new ClockReading(3, 60_000),
                List.of(
                        new Command.EnableConsul(Bytes.utf8("dc1")),
                        new Command.Write(KeyNamespace.DATA, List.of(), List.of(flagged)),
                        new Command.OpenSession(10_000, Bytes.utf8("web"), Bytes.utf8("op"), options),
                        new Command.Transaction(steps),
                        new Command.Prune(99, List.of(Bytes.utf8("gone/a")))));

        assertThat(CommandCodec.encode(group)).isEqualTo(goldenBytes(3));
        assertThat(CommandCodec.decode(goldenBytes(3))).isEqualTo(group);
    }

    @Test
    void shouldWriteAndReadVersionFourByteForByte() throws Exception {
        Bytes a = Bytes.utf8("a");
        Bytes b = Bytes.utf8("b");
        List<KeyComparison> comparisons = List.of(
                new KeyComparison(KeyField.KEY, ComparisonOperator.EQUAL, 12, b),
                new KeyComparison(KeyField.VERSION, ComparisonOperator.GREATER, 12, b),
                new KeyComparison(KeyField.CREATE_REVISION, ComparisonOperator.LESS, 12, b),
                new KeyComparison(KeyField.REVISION, ComparisonOperator.NOT_EQUAL, 12, b),
                new KeyComparison(KeyField.VALUE, ComparisonOperator.EQUAL, 12, b),
                new KeyComparison(KeyField.SESSION, ComparisonOperator.GREATER, 12, b));
        Command transaction = new Command.RangeTransaction(
                comparisons.stream()
                        .map(comparison -> new RangeCondition(KeyRange.only(a), comparison))
                        .toList(),
                List.of(
                        new RangeOperation.Put(a, b, 58, false, true, true),
                        new RangeOperation.Delete(new KeyRange(a, null), true, false)),
                List.of(new RangeOperation.Read(
                        new KeyRange(a, b), comparisons.subList(1, 2), KeyField.CREATE_REVISION, true, 5, false)));
        CommandGroup group = new CommandGroup(
                1_700_000_000_000L,
                new ClockReading(3, 60_000),
                List.of(new Command.EnableHistory(1000, 4096, 7), new Command.PruneHistory(99), transaction));

        assertThat(CommandCodec.encode(group)).isEqualTo(goldenBytes(4));
        assertThat(CommandCodec.decode(goldenBytes(4))).isEqualTo(group);
    }

    @Test
    void shouldWriteAndReadVersionFiveByteForByte() throws Exception {
        KeyRange key = KeyRange.only(Bytes.utf8("a"));
        Command.RangeTransaction nested = new Command.RangeTransaction(
                List.of(new RangeCondition(
                        key, new KeyComparison(KeyField.VERSION, ComparisonOperator.GREATER, 12, Bytes.EMPTY))),
                List.of(),
                List.of(new RangeOperation.Delete(key, false, false)));
        CommandGroup group = new CommandGroup(
                1_700_000_000_000L, new ClockReading(3, 60_000), List.of(Command.RangeTransaction.of(nested)));

        assertThat(CommandCodec.encode(group)).isEqualTo(goldenBytes(5));
        assertThat(CommandCodec.decode(goldenBytes(5))).isEqualTo(group);
    }

    @Test
    void shouldRejectNestingThatWouldExhaustTheStack() {
        // A version 5 header, followed by transactions that are nested 100,000 levels deep.
        byte[] encoded =
                HexFormat.of().parseHex("05" + "00".repeat(24) + "000000010c" + "000000000000000104".repeat(100_000));

        assertThatThrownBy(() -> CommandCodec.decode(encoded))
                .isInstanceOf(CommandFormatException.class)
                .hasMessageContaining("nested too deeply");
    }

    @Test
    void shouldReadTimestampWithoutDecodingCommands() throws Exception {
        byte[] encoded = goldenBytes(1);
        Arrays.fill(encoded, CommandCodec.HEADER_BYTES, encoded.length, (byte) 0xee);
        assertThat(CommandCodec.stampMillis(encoded)).isEqualTo(1_700_000_000_000L);
    }

    @Test
    void shouldPredictTheSizeOfEachCommand() {
        int sum = CommandCodec.HEADER_BYTES
                + GOLDEN.commands().stream().mapToInt(CommandCodec::sizeBytes).sum();
        assertThat(CommandCodec.encode(GOLDEN)).hasSize(sum);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void shouldRefuseEveryTruncation(int version) throws Exception {
        byte[] encoded = goldenBytes(version);
        for (int length = 0; length < encoded.length; length++) {
            byte[] truncated = Arrays.copyOf(encoded, length);
            assertThatThrownBy(() -> CommandCodec.decode(truncated))
                    .as("first %s bytes", length)
                    .isInstanceOf(CommandFormatException.class);
        }
    }

    @Test
    void shouldRefuseBytesAfterTheLastCommand() throws Exception {
        byte[] longer = Arrays.copyOf(goldenBytes(1), goldenBytes(1).length + 1);
        assertThatThrownBy(() -> CommandCodec.decode(longer))
                .isInstanceOf(CommandFormatException.class)
                .hasMessage("1 bytes after the last command");
    }

    @Test
    void shouldRefuseOtherVersions() throws Exception {
        byte[] encoded = goldenBytes(1);
        encoded[0] = 6;
        assertThatThrownBy(() -> CommandCodec.decode(encoded)).hasMessageContaining("version 6");
        assertThatThrownBy(() -> CommandCodec.stampMillis(encoded)).hasMessageContaining("version 6");
    }

    @Test
    void shouldRejectCountThatExceedsRemainingBytes() {
        byte[] encoded = ByteBuffer.allocate(CommandCodec.HEADER_BYTES)
                .put((byte) 1)
                .putLong(0)
                .putInt(Integer.MAX_VALUE)
                .array();
        assertThatThrownBy(() -> CommandCodec.decode(encoded))
                .isInstanceOf(CommandFormatException.class)
                .hasMessageContaining("count 2147483647");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void shouldAcceptOnlyCanonicalEncodings(int version) throws Exception {
        byte[] encoded = goldenBytes(version);
        for (int i = 0; i < encoded.length; i++) {
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                byte[] flipped = encoded.clone();
                flipped[i] ^= (byte) (1 << bit);
                assertEitherRefusedOrExact(flipped);
            }
        }
    }

    @Test
    void shouldRefuseOrExactlyDecodeMutatedEntriesOfEveryVersion() throws Exception {
        for (int version = 1; version <= CommandCodec.VERSION; version++) {
            Fuzzer.of("commands of version " + version, 1000, goldenBytes(version))
                    .run(CommandFormatException.class, CommandCodecTest::assertEitherRefusedOrExact);
        }
    }

    private static void assertEitherRefusedOrExact(byte[] bytes) {
        CommandGroup group;
        try {
            group = CommandCodec.decode(bytes);
        } catch (CommandFormatException refused) {
            return;
        }
        assertThat(CommandCodec.encode(group)).isEqualTo(bytes);
    }

    private static byte[] goldenBytes(int version) throws Exception {
        try (InputStream golden =
                CommandCodecTest.class.getResourceAsStream("/testdata/command-v" + version + "/group.hex")) {
            StringBuilder hex = new StringBuilder();
            for (String line : new String(golden.readAllBytes(), StandardCharsets.UTF_8).split("\n", -1)) {
                // In each line, the text after three spaces is a comment.
                hex.append(line.replaceFirst(" {3,}.*", "").replace(" ", ""));
            }
            return HexFormat.of().parseHex(hex);
        }
    }
}
