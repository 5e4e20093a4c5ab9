package io.raftkv.command;

import io.raftkv.util.Check;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Encodes and decodes a {@link CommandGroup} for the log. See {@code agent/docs/formats/command.md}.
 *
 * <p>Each group has exactly one encoding, and {@link #decode} accepts no other, so that replicas never interpret an
 * entry differently.
 */
public final class CommandCodec {
    /** The format version for a group without timed commands. */
    public static final int VERSION_FIRST = FormatVersions.INITIAL;
    /** The newest format version. */
    public static final int VERSION = FormatVersions.NESTING;

    static final int HEADER_BYTES = 1 + Long.BYTES + Integer.BYTES;
    static final int KIND_WRITE = 1;
    static final int KIND_OPEN_EPOCH = 2;
    static final int KIND_OPEN_SESSION = 3;
    static final int KIND_END_SESSION = 4;
    static final int KIND_EXPIRE = 5;
    static final int KIND_ENABLE_CONSUL = 6;
    static final int KIND_OPEN_SESSION_WITH_OPTIONS = 7;
    static final int KIND_TRANSACTION = 8;
    static final int KIND_PRUNE = 9;
    static final int KIND_ENABLE_HISTORY = 10;
    static final int KIND_PRUNE_HISTORY = 11;
    static final int KIND_RANGE_TRANSACTION = 12;
    static final int CONDITION_REVISION_IS = 1;
    static final int CONDITION_EXISTS = 2;
    static final int MUTATION_PUT = 1;
    static final int MUTATION_DELETE = 2;
    static final int MUTATION_PUT_WITH_TTL = 3;
    static final int MUTATION_PUT_IN_SESSION = 4;
    /** Precedes a put that has flags. */
    static final int MUTATION_FLAGS = 5;

    private static final int STEP_BYTES_MIN = 1 + 2 * Integer.BYTES + 3 * Long.BYTES;

    private static final int STAMP_OFFSET_BYTES = 1;

    private CommandCodec() {}

    public static byte[] encode(CommandGroup group) {
        ClockReading clock = group.clock();
        int sizeBytes = HEADER_BYTES + (clock == null ? 0 : 2 * Long.BYTES);
        for (Command command : group.commands()) {
            sizeBytes = Math.addExact(sizeBytes, sizeBytes(command));
        }
        ByteBuffer target = ByteBuffer.allocate(sizeBytes);
        target.put((byte) group.formatVersion());
        target.putLong(group.stampMillis());
        if (clock != null) {
            target.putLong(clock.term()).putLong(clock.millis());
        }
        target.putInt(group.commands().size());
        CommandEncoder writer = new CommandEncoder(target);
        for (Command command : group.commands()) {
            command.accept(writer);
        }
        return target.array();
    }

    /** Returns the number of bytes that {@code command} adds to an encoded group, as counted toward batch limits. */
    public static int sizeBytes(Command command) {
        return command.accept(CommandSize.INSTANCE);
    }

    /**
     * Decodes a group.
     *
     * @throws CommandFormatException unless {@code encoded} is exactly one group of a supported version
     */
    public static CommandGroup decode(byte[] encoded) {
        return new CommandDecoder(encoded).group();
    }

    /**
     * Returns an encoded group's timestamp without decoding the rest.
     *
     * @throws CommandFormatException if the header is not from a supported version
     */
    public static long stampMillis(byte[] encoded) {
        checkHeader(encoded);
        return ByteBuffer.wrap(encoded).getLong(STAMP_OFFSET_BYTES);
    }

    static void checkHeader(byte[] encoded) {
        if (encoded.length < HEADER_BYTES) {
            throw new CommandFormatException(
                    "command group has " + encoded.length + " bytes, but its header alone needs " + HEADER_BYTES);
        }
        if (encoded[0] < VERSION_FIRST || encoded[0] > VERSION) {
            throw new CommandFormatException("command group has version " + (encoded[0] & 0xff)
                    + ", but this binary reads versions " + VERSION_FIRST + " to " + VERSION);
        }
    }

    /** Decodes one group from untrusted input. Every count is checked against the remaining bytes before allocation. */
    static final class CommandDecoder {
        // Minimum encoded sizes, used to reject counts that cannot fit in the input.
        private static final int COMMAND_BYTES_MIN = 1 + Integer.BYTES;
        private static final int KEYED_BYTES_MIN = 1 + Integer.BYTES;

        private final ByteBuffer source;

        CommandDecoder(byte[] encoded) {
            CommandCodec.checkHeader(encoded);
            this.source = ByteBuffer.wrap(encoded);
            source.position(1);
        }

        CommandGroup group() {
            try {
                long stampMillis = source.getLong();
                ClockReading clock =
                        source.get(0) == VERSION_FIRST ? null : new ClockReading(source.getLong(), source.getLong());
                int count = count(COMMAND_BYTES_MIN);
                List<Command> commands = new ArrayList<>(count);
                for (int i = 0; i < count; i++) {
                    commands.add(command());
                }
                if (source.hasRemaining()) {
                    throw new CommandFormatException(source.remaining() + " bytes after the last command");
                }
                CommandGroup group = new CommandGroup(stampMillis, clock, commands);
                Check.argument(
                        group.formatVersion() == source.get(0), "its commands need version %s", group.formatVersion());
                return group;
            } catch (BufferUnderflowException e) {
                throw new CommandFormatException("command group ends at byte " + source.limit() + " inside a field", e);
            } catch (IllegalArgumentException e) {
                throw new CommandFormatException("command group is not valid: " + e.getMessage(), e);
            }
        }

        private Command command() {
            int kind = source.get();
            return switch (kind) {
                case CommandCodec.KIND_WRITE -> write();
                case CommandCodec.KIND_OPEN_EPOCH -> new Command.OpenEpoch(source.getLong());
                case CommandCodec.KIND_OPEN_SESSION -> new Command.OpenSession(source.getLong(), bytes(), bytes());
                case CommandCodec.KIND_END_SESSION -> new Command.EndSession(source.getLong(), source.getLong());
                case CommandCodec.KIND_EXPIRE -> expire();
                case CommandCodec.KIND_ENABLE_CONSUL -> new Command.EnableConsul(bytes());
                case CommandCodec.KIND_OPEN_SESSION_WITH_OPTIONS ->
                    new Command.OpenSession(source.getLong(), bytes(), bytes(), SessionOptions.decode(source));
                case CommandCodec.KIND_TRANSACTION -> new Command.Transaction(list(STEP_BYTES_MIN, this::step));
                case CommandCodec.KIND_PRUNE -> new Command.Prune(source.getLong(), list(Integer.BYTES, this::bytes));
                case CommandCodec.KIND_ENABLE_HISTORY ->
                    new Command.EnableHistory(source.getLong(), source.getLong(), source.getLong());
                case CommandCodec.KIND_PRUNE_HISTORY -> new Command.PruneHistory(source.getLong());
                case CommandCodec.KIND_RANGE_TRANSACTION -> RangeTransactionCodec.decode(this, source);
                default -> throw unknown("command", kind);
            };
        }

        private TransactionStep step() {
            return new TransactionStep(
                    StepType.ofCode(source.get()),
                    bytes(),
                    bytes(),
                    source.getLong(),
                    source.getLong(),
                    source.getLong());
        }

        <T> List<T> list(int elementBytesMin, Supplier<T> element) {
            int count = count(elementBytesMin);
            List<T> elements = new ArrayList<>(count);
            for (int i = 0; i < count; i++) {
                elements.add(element.get());
            }
            return elements;
        }

        private Command expire() {
            int count = count(Integer.BYTES + Long.BYTES);
            List<Condition.RevisionIs> keys = new ArrayList<>(count);
            for (int i = 0; i < count; i++) {
                keys.add(new Condition.RevisionIs(bytes(), source.getLong()));
            }
            return new Command.Expire(keys);
        }

        private Command write() {
            KeyNamespace keyNamespace = KeyNamespace.ofCode(source.get());
            int conditionCount = count(KEYED_BYTES_MIN);
            List<Condition> conditions = new ArrayList<>(conditionCount);
            for (int i = 0; i < conditionCount; i++) {
                conditions.add(condition());
            }
            int mutationCount = count(KEYED_BYTES_MIN);
            List<Mutation> mutations = new ArrayList<>(mutationCount);
            for (int i = 0; i < mutationCount; i++) {
                mutations.add(mutation());
            }
            return new Command.Write(keyNamespace, conditions, mutations);
        }

        private Condition condition() {
            int kind = source.get();
            return switch (kind) {
                case CommandCodec.CONDITION_REVISION_IS -> new Condition.RevisionIs(bytes(), source.getLong());
                case CommandCodec.CONDITION_EXISTS -> new Condition.Exists(bytes());
                default -> throw unknown("condition", kind);
            };
        }

        private Mutation mutation() {
            int kind = source.get();
            if (kind != CommandCodec.MUTATION_FLAGS) {
                return mutation(kind);
            }
            long flags = source.getLong();
            if (flags != 0 && mutation(source.get()) instanceof Mutation.Put put) {
                return new Mutation.Put(put.key(), put.value(), put.expiry(), flags);
            }
            throw new CommandFormatException("flags must be nonzero and precede a put");
        }

        private Mutation mutation(int kind) {
            return switch (kind) {
                case CommandCodec.MUTATION_PUT -> new Mutation.Put(bytes(), bytes());
                case CommandCodec.MUTATION_DELETE -> new Mutation.Delete(bytes());
                case CommandCodec.MUTATION_PUT_WITH_TTL ->
                    new Mutation.Put(bytes(), bytes(), new ExpiryPolicy.Ttl(source.getLong()));
                case CommandCodec.MUTATION_PUT_IN_SESSION ->
                    new Mutation.Put(bytes(), bytes(), new ExpiryPolicy.Session(source.getLong()));
                default -> throw unknown("mutation", kind);
            };
        }

        Bytes bytes() {
            byte[] bytes = new byte[count(1)];
            source.get(bytes);
            return Bytes.wrap(bytes);
        }

        private int count(int elementBytesMin) {
            int count = source.getInt();
            if (count < 0 || count > source.remaining() / elementBytesMin) {
                throw new CommandFormatException("count " + count + " at byte " + (source.position() - Integer.BYTES)
                        + ", but only " + source.remaining() + " bytes follow");
            }
            return count;
        }

        CommandFormatException unknown(String element, int kind) {
            return new CommandFormatException(
                    "unknown " + element + " " + kind + " at byte " + (source.position() - 1));
        }
    }

    /** Writes commands sequentially into a buffer sized by {@link CommandSize}. */
    static final class CommandEncoder implements Command.Visitor<Void> {
        private final ByteBuffer target;

        CommandEncoder(ByteBuffer target) {
            this.target = target;
        }

        @Override
        public Void write(Command.Write write) {
            target.put((byte) CommandCodec.KIND_WRITE);
            target.put((byte) write.space().code());
            target.putInt(write.conditions().size());
            for (Condition condition : write.conditions()) {
                if (condition instanceof Condition.RevisionIs revisionIs) {
                    target.put((byte) CommandCodec.CONDITION_REVISION_IS);
                    put(revisionIs.key());
                    target.putLong(revisionIs.revision());
                } else {
                    target.put((byte) CommandCodec.CONDITION_EXISTS);
                    put(condition.key());
                }
            }
            target.putInt(write.mutations().size());
            for (Mutation mutation : write.mutations()) {
                if (mutation instanceof Mutation.Put put) {
                    put(put);
                } else {
                    target.put((byte) CommandCodec.MUTATION_DELETE);
                    put(mutation.key());
                }
            }
            return null;
        }

        @Override
        public Void openEpoch(Command.OpenEpoch openEpoch) {
            target.put((byte) CommandCodec.KIND_OPEN_EPOCH);
            target.putLong(openEpoch.epoch());
            return null;
        }

        @Override
        public Void openSession(Command.OpenSession open) {
            int kind = open.options() == null ? KIND_OPEN_SESSION : KIND_OPEN_SESSION_WITH_OPTIONS;
            target.put((byte) kind).putLong(open.ttlMillis());
            put(open.name());
            put(open.by());
            if (open.options() != null) {
                open.options().encode(target);
            }
            return null;
        }

        @Override
        public Void endSession(Command.EndSession end) {
            target.put((byte) CommandCodec.KIND_END_SESSION).putLong(end.id()).putLong(end.expiredInTerm());
            return null;
        }

        @Override
        public Void expire(Command.Expire expire) {
            target.put((byte) CommandCodec.KIND_EXPIRE).putInt(expire.keys().size());
            for (Condition.RevisionIs key : expire.keys()) {
                put(key.key());
                target.putLong(key.revision());
            }
            return null;
        }

        @Override
        public Void enableConsul(Command.EnableConsul enable) {
            target.put((byte) CommandCodec.KIND_ENABLE_CONSUL);
            put(enable.datacenter());
            return null;
        }

        @Override
        public Void transaction(Command.Transaction transaction) {
            target.put((byte) CommandCodec.KIND_TRANSACTION)
                    .putInt(transaction.steps().size());
            for (TransactionStep step : transaction.steps()) {
                target.put(step.type().code());
                put(step.key());
                put(step.value());
                target.putLong(step.flags()).putLong(step.revision()).putLong(step.session());
            }
            return null;
        }

        @Override
        public Void prune(Command.Prune prune) {
            target.put((byte) CommandCodec.KIND_PRUNE)
                    .putLong(prune.floor())
                    .putInt(prune.records().size());
            prune.records().forEach(this::put);
            return null;
        }

        @Override
        public Void enableHistory(Command.EnableHistory enable) {
            target.put((byte) CommandCodec.KIND_ENABLE_HISTORY);
            target.putLong(enable.maxAgeMillis()).putLong(enable.maxBytes()).putLong(enable.revisionAbove());
            return null;
        }

        @Override
        public Void pruneHistory(Command.PruneHistory prune) {
            target.put((byte) CommandCodec.KIND_PRUNE_HISTORY).putLong(prune.floor());
            return null;
        }

        @Override
        public Void rangeTransaction(Command.RangeTransaction transaction) {
            RangeTransactionCodec.encode(transaction, target.put((byte) CommandCodec.KIND_RANGE_TRANSACTION));
            return null;
        }

        private void put(Mutation.Put put) {
            if (put.flags() != 0) {
                target.put((byte) CommandCodec.MUTATION_FLAGS).putLong(put.flags());
            }
            if (put.expiry() instanceof ExpiryPolicy.Ttl ttl) {
                put(CommandCodec.MUTATION_PUT_WITH_TTL, put).putLong(ttl.millis());
            } else if (put.expiry() instanceof ExpiryPolicy.Session session) {
                put(CommandCodec.MUTATION_PUT_IN_SESSION, put).putLong(session.id());
            } else {
                put(CommandCodec.MUTATION_PUT, put);
            }
        }

        private ByteBuffer put(int kind, Mutation.Put put) {
            target.put((byte) kind);
            put(put.key());
            put(put.value());
            return target;
        }

        private void put(Bytes bytes) {
            target.putInt(bytes.length());
            target.put(bytes.unsafeArray());
        }
    }

    /** Counts the encoded bytes of a command; mirrors {@link CommandEncoder}. */
    static final class CommandSize implements Command.Visitor<Integer> {
        static final CommandSize INSTANCE = new CommandSize();

        private static final int COUNT_BYTES = Integer.BYTES;

        @Override
        public Integer write(Command.Write write) {
            int size = 1 + 1 + COUNT_BYTES + COUNT_BYTES;
            for (Condition condition : write.conditions()) {
                size = Math.addExact(size, 1 + lengthPrefixedSize(condition.key()));
                size += condition instanceof Condition.RevisionIs ? Long.BYTES : 0;
            }
            for (Mutation mutation : write.mutations()) {
                size = Math.addExact(size, 1 + lengthPrefixedSize(mutation.key()));
                if (mutation instanceof Mutation.Put put) {
                    size = Math.addExact(
                            size, lengthPrefixedSize(put.value()) + (put.expiry() == null ? 0 : Long.BYTES));
                    size += put.flags() == 0 ? 0 : 1 + Long.BYTES;
                }
            }
            return size;
        }

        @Override
        public Integer openEpoch(Command.OpenEpoch openEpoch) {
            return 1 + Long.BYTES;
        }

        @Override
        public Integer openSession(Command.OpenSession open) {
            return 1
                    + Long.BYTES
                    + lengthPrefixedSize(open.name())
                    + lengthPrefixedSize(open.by())
                    + (open.options() == null ? 0 : open.options().encodedBytes());
        }

        @Override
        public Integer endSession(Command.EndSession end) {
            return 1 + 2 * Long.BYTES;
        }

        @Override
        public Integer expire(Command.Expire expire) {
            int size = 1 + COUNT_BYTES;
            for (Condition.RevisionIs key : expire.keys()) {
                size = Math.addExact(size, lengthPrefixedSize(key.key()) + Long.BYTES);
            }
            return size;
        }

        @Override
        public Integer enableConsul(Command.EnableConsul enable) {
            return 1 + lengthPrefixedSize(enable.datacenter());
        }

        @Override
        public Integer transaction(Command.Transaction transaction) {
            int size = 1 + COUNT_BYTES;
            for (TransactionStep step : transaction.steps()) {
                size = Math.addExact(
                        size,
                        STEP_BYTES_MIN + step.key().length() + step.value().length());
            }
            return size;
        }

        @Override
        public Integer prune(Command.Prune prune) {
            int size = 1 + Long.BYTES + COUNT_BYTES;
            for (Bytes record : prune.records()) {
                size = Math.addExact(size, lengthPrefixedSize(record));
            }
            return size;
        }

        @Override
        public Integer enableHistory(Command.EnableHistory enable) {
            return 1 + 3 * Long.BYTES;
        }

        @Override
        public Integer pruneHistory(Command.PruneHistory prune) {
            return 1 + Long.BYTES;
        }

        @Override
        public Integer rangeTransaction(Command.RangeTransaction transaction) {
            return 1 + RangeTransactionCodec.sizeBytes(transaction);
        }

        private static int lengthPrefixedSize(Bytes bytes) {
            return Math.addExact(COUNT_BYTES, bytes.length());
        }
    }
}
