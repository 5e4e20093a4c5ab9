package io.raftkv.node;

import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.StateHeader;
import io.raftkv.limit.WorkingMemory;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.KeyVisitor;
import io.raftkv.statemachine.ScanVisitor;
import io.raftkv.statemachine.StoredValue;
import java.util.function.Function;

/** Charges the keys and values that one query reads to its request, before the query can retain them. */
final class MeteredReader implements KeySpaceReader {
    /** No query retains more, although it may visit any amount. */
    private static final long RETAINED_BYTES_MAX = Command.Transaction.RESULT_BYTES_MAX;

    /** The objects that hold a key and its value in a result. */
    private static final int ENTRY_BYTES = 192;

    private final KeySpaceReader view;
    private final Function<Bytes, StoredValue> data;
    private final WorkingMemory memory;
    private long readBytes;

    /** @param data returns the view's value of a data key, faster than the view does */
    MeteredReader(KeySpaceReader view, Function<Bytes, StoredValue> data, WorkingMemory memory) {
        this.view = view;
        this.data = data;
        this.memory = memory;
    }

    @Override
    public StoredValue get(KeyNamespace namespace, Bytes key) {
        StoredValue value = namespace == KeyNamespace.DATA ? data.apply(key) : view.get(namespace, key);
        return value == null ? null : charge(key, value);
    }

    @Override
    public void scan(KeyNamespace namespace, KeyRange range, boolean reverse, ScanVisitor visitor) {
        view.scan(namespace, range, reverse, (key, value) -> visitor.visit(key, charge(key, value)));
    }

    private StoredValue charge(Bytes key, StoredValue value) {
        if (readBytes < RETAINED_BYTES_MAX) {
            long bytes = ENTRY_BYTES + key.length() + value.value().length();
            readBytes += bytes;
            memory.charge(bytes);
        }
        return value;
    }

    @Override
    public void reserveMemory(long bytes) {
        memory.charge(bytes);
    }

    @Override
    public StateHeader header() {
        return view.header();
    }

    @Override
    public Bytes local(String name) {
        return view.local(name);
    }

    @Override
    public void scanKeys(KeyNamespace namespace, KeyRange range, KeyVisitor visitor) {
        view.scanKeys(namespace, range, visitor);
    }

    @Override
    public long count(KeyRange range) {
        return view.count(range);
    }

    @Override
    public long maxRevision(KeyNamespace namespace, KeyRange range) {
        return view.maxRevision(namespace, range);
    }

    @Override
    public long estimateDiskBytes(KeyRange range) {
        return view.estimateDiskBytes(range);
    }
}
