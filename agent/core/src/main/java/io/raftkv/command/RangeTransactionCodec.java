package io.raftkv.command;

import io.raftkv.util.Check;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/** Encodes the body of a {@link Command.RangeTransaction} for {@link CommandCodec}. */
final class RangeTransactionCodec {
    private static final byte READ = 1;
    private static final byte PUT = 2;
    private static final byte DELETE = 3;
    private static final byte NESTED = 4;
    private static final byte SINGLE_KEY = 1;
    private static final byte BOUNDED = 2;
    private static final byte UNBOUNDED = 3;
    private static final int ELEMENT_BYTES_MIN = 8;

    private RangeTransactionCodec() {}

    static int sizeBytes(Command.RangeTransaction transaction) {
        return new Writer(null).transaction(transaction).sizeBytes;
    }

    static void encode(Command.RangeTransaction transaction, ByteBuffer target) {
        new Writer(target).transaction(transaction);
    }

    static Command.RangeTransaction decode(CommandCodec.CommandDecoder decoder, ByteBuffer source) {
        return new Reader(decoder, source).transaction(0);
    }

    private record Reader(CommandCodec.CommandDecoder decoder, ByteBuffer source) {
        Command.RangeTransaction transaction(int level) {
            Check.argument(level <= Command.RangeTransaction.NESTING_MAX, "transactions are nested too deeply");
            return new Command.RangeTransaction(
                    decoder.list(ELEMENT_BYTES_MIN, this::condition),
                    decoder.list(ELEMENT_BYTES_MIN, () -> step(level)),
                    decoder.list(ELEMENT_BYTES_MIN, () -> step(level)));
        }

        private RangeCondition condition() {
            return new RangeCondition(range(), comparison());
        }

        private RangeStep step(int level) {
            byte kind = source.get();
            return switch (kind) {
                case READ ->
                    new RangeOperation.Read(
                            range(),
                            decoder.list(ELEMENT_BYTES_MIN, this::comparison),
                            oneOf(KeyField.values()),
                            flag(),
                            source.getLong(),
                            flag());
                case PUT ->
                    new RangeOperation.Put(decoder.bytes(), decoder.bytes(), source.getLong(), flag(), flag(), flag());
                case DELETE -> new RangeOperation.Delete(range(), flag(), flag());
                case NESTED -> transaction(level + 1);
                default -> throw decoder.unknown("operation", kind);
            };
        }

        private KeyComparison comparison() {
            return new KeyComparison(
                    oneOf(KeyField.values()), oneOf(ComparisonOperator.values()), source.getLong(), decoder.bytes());
        }

        private KeyRange range() {
            byte kind = source.get();
            Bytes start = decoder.bytes();
            KeyRange range = kind == SINGLE_KEY
                    ? KeyRange.only(start)
                    : new KeyRange(start, kind == BOUNDED ? decoder.bytes() : null);
            Check.argument(kindOf(range) == kind, "a range has the wrong kind %s", kind);
            return range;
        }

        private boolean flag() {
            return codeBelow(2) == 1;
        }

        private <T> T oneOf(T[] values) {
            return values[codeBelow(values.length)];
        }

        private int codeBelow(int limit) {
            int code = Byte.toUnsignedInt(source.get());
            if (code >= limit) {
                throw decoder.unknown("code", code);
            }
            return code;
        }
    }

    private static byte kindOf(KeyRange range) {
        if (range.end() == null) {
            return UNBOUNDED;
        }
        return range.isSingleKey() ? SINGLE_KEY : BOUNDED;
    }

    private static final class Writer {
        /** {@code null} to compute only the size. */
        private final ByteBuffer target;

        private int sizeBytes;

        Writer(ByteBuffer target) {
            this.target = target;
        }

        Writer transaction(Command.RangeTransaction transaction) {
            return list(
                            transaction.conditions(),
                            condition -> range(condition.range()).comparison(condition.comparison()))
                    .list(transaction.success(), this::step)
                    .list(transaction.failure(), this::step);
        }

        private void step(RangeStep step) {
            if (step instanceof Command.RangeTransaction nested) {
                code(NESTED).transaction(nested);
            } else if (step instanceof RangeOperation.Read read) {
                code(READ).range(read.range()).list(read.filters(), this::comparison);
                code(read.sortBy().ordinal()).flag(read.descending());
                integer(read.limit(), Long.BYTES).flag(read.values());
            } else if (step instanceof RangeOperation.Put put) {
                code(PUT).bytes(put.key()).bytes(put.value()).integer(put.session(), Long.BYTES);
                flag(put.keepsValue()).flag(put.keepsExpiry()).flag(put.returnsPrevious());
            } else if (step instanceof RangeOperation.Delete delete) {
                code(DELETE).range(delete.range());
                flag(delete.returnsPrevious()).flag(delete.partial());
            }
        }

        private void comparison(KeyComparison comparison) {
            code(comparison.field().ordinal()).code(comparison.operator().ordinal());
            integer(comparison.number(), Long.BYTES).bytes(comparison.bytes());
        }

        private Writer range(KeyRange range) {
            byte kind = kindOf(range);
            code(kind).bytes(range.start());
            return kind == BOUNDED ? bytes(range.end()) : this;
        }

        private <T> Writer list(List<T> elements, Consumer<T> writer) {
            integer(elements.size(), Integer.BYTES);
            elements.forEach(writer);
            return this;
        }

        private Writer flag(boolean set) {
            return code(set ? 1 : 0);
        }

        private Writer code(int code) {
            return integer(code, 1);
        }

        private Writer integer(long value, int widthBytes) {
            sizeBytes += widthBytes;
            for (int i = widthBytes - 1; target != null && i >= 0; i--) {
                target.put((byte) (value >>> (i * Byte.SIZE)));
            }
            return this;
        }

        private Writer bytes(Bytes bytes) {
            integer(bytes.length(), Integer.BYTES);
            sizeBytes = Math.addExact(sizeBytes, bytes.length());
            if (target != null) {
                target.put(bytes.unsafeArray());
            }
            return this;
        }
    }
}
