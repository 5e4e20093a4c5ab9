package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.KeyNamespace;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/** Collects a transaction's writes and enforces its limits, so that a failed transaction leaves nothing to undo. */
final class TransactionOverlay {
    private final ChangeSet pending = new ChangeSet();
    private final KeySpaceReader state;
    private final long startRevision;
    private final List<Write> writes = new ArrayList<>();
    private int deletes;
    private int overwrites;
    private int scannedKeys;
    private long loadedBytes;

    /** @param value {@code null} for a deletion */
    private record Write(Bytes key, StoredValue value) {}

    TransactionOverlay(KeySpaceReader before, long revision) {
        this.state = new OverlayReader(before, pending);
        this.startRevision = revision;
    }

    /** Returns the state including the writes so far. */
    KeySpaceReader state() {
        return state;
    }

    /** Returns the revision after the writes so far. */
    long revision() {
        return startRevision + writes.size();
    }

    void put(Bytes key, StoredValue value, boolean existed) {
        pending.put(KeyNamespace.DATA, key, value);
        writes.add(new Write(key, value));
        overwrites += existed ? 1 : 0;
    }

    void delete(Bytes key) {
        pending.remove(KeyNamespace.DATA, key);
        writes.add(new Write(key, null));
        deletes++;
    }

    /** Counts a key of a scan, and returns whether the transaction is still within its limit. */
    boolean countKey() {
        return ++scannedKeys <= Command.Transaction.PREFIX_KEYS_MAX;
    }

    /** Counts bytes that are held in memory, and returns whether the transaction is still within its limit. */
    boolean countBytes(int bytes) {
        loadedBytes += bytes;
        return loadedBytes <= Command.Transaction.RESULT_BYTES_MAX;
    }

    void commit(BiConsumer<Bytes, StoredValue> writer) {
        writes.forEach(write -> writer.accept(write.key(), write.value()));
    }

    int puts() {
        return writes.size() - deletes;
    }

    int overwrites() {
        return overwrites;
    }

    int deletes() {
        return deletes;
    }
}
