package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.StateHeader;
import java.util.EnumMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;

/** An in-memory key space that serves as the reference for the RocksDB implementation. It is not thread-safe. */
public final class MemoryKeySpace implements KeySpace {
    private final Map<KeyNamespace, NavigableMap<Bytes, StoredValue>> values = new EnumMap<>(KeyNamespace.class);
    private final Map<String, Bytes> locals = new TreeMap<>();
    private StateHeader header = StateHeader.EMPTY;
    private final AtomicInteger openViews = new AtomicInteger();
    private final AtomicInteger dataReads = new AtomicInteger();
    private int commits;

    public MemoryKeySpace() {
        for (KeyNamespace keyNamespace : KeyNamespace.values()) {
            values.put(keyNamespace, new TreeMap<>());
        }
    }

    public int commits() {
        return commits;
    }

    /** Returns the number of lookups of client keys. */
    public int dataReads() {
        return dataReads.get();
    }

    public int openViews() {
        return openViews.get();
    }

    /** Returns an independent, writable copy of the current state, which is the equivalent of a snapshot. */
    public MemoryKeySpace copy() {
        MemoryKeySpace copy = new MemoryKeySpace();
        values.forEach((keyNamespace, map) -> copy.values.get(keyNamespace).putAll(map));
        copy.locals.putAll(locals);
        copy.header = header;
        return copy;
    }

    @Override
    public StoredValue get(KeyNamespace keyNamespace, Bytes key) {
        if (keyNamespace == KeyNamespace.DATA) {
            dataReads.incrementAndGet();
        }
        return values.get(keyNamespace).get(key);
    }

    @Override
    public StateHeader header() {
        return header;
    }

    @Override
    public Bytes local(String name) {
        return locals.get(name);
    }

    @Override
    public void scan(KeyNamespace keyNamespace, KeyRange range, boolean reverse, ScanVisitor visitor) {
        NavigableMap<Bytes, StoredValue> all = values.get(keyNamespace);
        NavigableMap<Bytes, StoredValue> inRange = range.end() == null
                ? all.tailMap(range.start(), true)
                : range.start().compareTo(range.end()) >= 0
                        ? new TreeMap<>()
                        : all.subMap(range.start(), true, range.end(), false);
        for (var entry : (reverse ? inRange.descendingMap() : inRange).entrySet()) {
            if (!visitor.visit(entry.getKey(), entry.getValue())) {
                return;
            }
        }
    }

    @Override
    public void commit(ChangeSet changeSet, StateHeader next) {
        commits++;
        changeSet.forEach((key, value) -> {
            if (value == null) {
                values.get(key.space()).remove(key.key());
            } else {
                values.get(key.space()).put(key.key(), value);
            }
        });
        changeSet.localEntries().forEach(local -> locals.put(local.getKey(), local.getValue()));
        header = next;
    }

    @Override
    public KeySpaceView view() {
        MemoryKeySpace frozen = copy();
        openViews.incrementAndGet();
        return new KeySpaceView() {
            @Override
            public StoredValue get(KeyNamespace keyNamespace, Bytes key) {
                return frozen.get(keyNamespace, key);
            }

            @Override
            public StateHeader header() {
                return frozen.header();
            }

            @Override
            public Bytes local(String name) {
                return frozen.local(name);
            }

            @Override
            public void scan(KeyNamespace keyNamespace, KeyRange range, boolean reverse, ScanVisitor visitor) {
                frozen.scan(keyNamespace, range, reverse, visitor);
            }

            @Override
            public void close() {
                openViews.decrementAndGet();
            }
        };
    }

    @Override
    public void close() {}
}
