package io.raftkv.offline;

import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.KeyComparison;
import io.raftkv.command.KeyField;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.Mutation;
import io.raftkv.command.RangeCondition;
import io.raftkv.command.RangeOperation;
import io.raftkv.command.StateHeader;
import io.raftkv.command.TransactionStep;
import io.raftkv.statemachine.ChangeRecord;
import io.raftkv.statemachine.ChangeSet;
import io.raftkv.statemachine.KeySpace;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.KeySpaceView;
import io.raftkv.statemachine.OverlayReader;
import io.raftkv.statemachine.ScanVisitor;
import io.raftkv.statemachine.StoredValue;
import io.raftkv.util.Sha256;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * An in-memory overlay for replaying a log on a snapshot, for callers that need members and counts but no values. Its
 * size depends only on the keys written after the snapshot, and its state hash is meaningless.
 *
 * <p>A command's effect depends on the lengths of client values and on whether two values are equal. The replay
 * therefore replaces each value with a placeholder that preserves both: its digest, padded with zeros to its length.
 * The overlay stores placeholders without the padding. Every command must pass through {@link #withPlaceholders}.
 */
final class MetadataKeySpace implements KeySpace {
    private static final int DIGEST_BYTES = 32;

    private final ChangeSet overlay = new ChangeSet();
    private final KeySpaceReader packed;
    private StateHeader header;

    /** @param snapshot the state that the log continues, or empty to start from an empty state */
    MetadataKeySpace(Optional<KeySpaceReader> snapshot) {
        this.packed = new OverlayReader(new PackedSnapshot(snapshot), overlay);
        this.header = packed.header();
    }

    /** Replaces the client values in a command with their placeholders. */
    static Command withPlaceholders(Command command) {
        if (command instanceof Command.Write write && write.space() == KeyNamespace.DATA) {
            return new Command.Write(
                    write.space(),
                    write.conditions(),
                    write.mutations().stream()
                            .map(mutation -> mutation instanceof Mutation.Put put
                                    ? new Mutation.Put(put.key(), placeholder(put.value()), put.expiry(), put.flags())
                                    : mutation)
                            .toList());
        }
        if (command instanceof Command.Transaction transaction) {
            return new Command.Transaction(transaction.steps().stream()
                    .map(step -> new TransactionStep(
                            step.type(),
                            step.key(),
                            placeholder(step.value()),
                            step.flags(),
                            step.revision(),
                            step.session()))
                    .toList());
        }
        if (command instanceof Command.RangeTransaction transaction) {
            return transaction.map(MetadataKeySpace::withPlaceholder, MetadataKeySpace::withPlaceholder);
        }
        return command;
    }

    private static RangeOperation withPlaceholder(RangeOperation operation) {
        return operation instanceof RangeOperation.Put put
                ? new RangeOperation.Put(
                        put.key(),
                        placeholder(put.value()),
                        put.session(),
                        put.keepsValue(),
                        put.keepsExpiry(),
                        put.returnsPrevious())
                : operation;
    }

    private static RangeCondition withPlaceholder(RangeCondition condition) {
        KeyComparison comparison = condition.comparison();
        return comparison.field() == KeyField.VALUE
                ? new RangeCondition(
                        condition.range(),
                        new KeyComparison(KeyField.VALUE, comparison.operator(), 0, placeholder(comparison.bytes())))
                : condition;
    }

    @Override
    public StoredValue get(KeyNamespace namespace, Bytes key) {
        return convert(namespace, packed.get(namespace, key), MetadataKeySpace::unpack);
    }

    @Override
    public StateHeader header() {
        return header;
    }

    @Override
    public Bytes local(String name) {
        return packed.local(name);
    }

    @Override
    public void scan(KeyNamespace namespace, KeyRange range, boolean reverse, ScanVisitor visitor) {
        packed.scan(
                namespace,
                range,
                reverse,
                (key, value) -> visitor.visit(key, convert(namespace, value, MetadataKeySpace::unpack)));
    }

    @Override
    public void commit(ChangeSet changeSet, StateHeader next) {
        changeSet.forEach((key, value) -> {
            if (key.space() == KeyNamespace.SYSTEM && ChangeRecord.isHistoryKey(key.key())) {
                return; // no key, member or revision number depends on the stored history
            }
            if (value == null) {
                overlay.remove(key.space(), key.key());
            } else {
                overlay.put(key.space(), key.key(), convert(key.space(), value, MetadataKeySpace::pack));
            }
        });
        header = next;
    }

    @Override
    public KeySpaceView view() {
        throw new UnsupportedOperationException("concurrent reads are not supported during replay");
    }

    @Override
    public void close() {}

    private static Bytes placeholder(Bytes value) {
        return value.length() <= DIGEST_BYTES
                ? value
                : Bytes.wrap(Arrays.copyOf(Sha256.newDigest().digest(value.unsafeArray()), value.length()));
    }

    private static Bytes pack(Bytes placeholder) {
        int kept = Math.min(placeholder.length(), DIGEST_BYTES);
        return Bytes.wrap(ByteBuffer.allocate(Integer.BYTES + kept)
                .putInt(placeholder.length())
                .put(placeholder.unsafeArray(), 0, kept)
                .array());
    }

    private static Bytes unpack(Bytes packed) {
        int length = ByteBuffer.wrap(packed.unsafeArray()).getInt();
        return Bytes.wrap(Arrays.copyOfRange(packed.unsafeArray(), Integer.BYTES, Integer.BYTES + length));
    }

    /** Converts a client value. System records and {@code null} are returned unchanged. */
    private static StoredValue convert(KeyNamespace namespace, StoredValue stored, UnaryOperator<Bytes> conversion) {
        if (stored == null || namespace == KeyNamespace.SYSTEM) {
            return stored;
        }
        return stored.withValue(conversion.apply(stored.value()));
    }

    /** Reads the snapshot's values in the form in which the overlay stores values. */
    private record PackedSnapshot(Optional<KeySpaceReader> snapshot) implements KeySpaceReader {
        private static final UnaryOperator<Bytes> PACK = value -> pack(placeholder(value));

        @Override
        public StoredValue get(KeyNamespace namespace, Bytes key) {
            return snapshot.map(state -> convert(namespace, state.get(namespace, key), PACK))
                    .orElse(null);
        }

        @Override
        public StateHeader header() {
            return snapshot.map(KeySpaceReader::header).orElse(StateHeader.EMPTY);
        }

        @Override
        public Bytes local(String name) {
            return snapshot.map(state -> state.local(name)).orElse(null);
        }

        @Override
        public void scan(KeyNamespace namespace, KeyRange range, boolean reverse, ScanVisitor visitor) {
            snapshot.ifPresent(state -> state.scan(
                    namespace, range, reverse, (key, value) -> visitor.visit(key, convert(namespace, value, PACK))));
        }
    }
}
