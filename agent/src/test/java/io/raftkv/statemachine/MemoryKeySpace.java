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

/** A key space in maps: what the real one is compared with. For one thread. */
public final class MemoryKeySpace implements KeySpace {
    private final Map<KeyNamespace, NavigableMap<Bytes, StoredValue>> values = new EnumMap<>(KeyNamespace.class);
    private final Map<String, Bytes> locals = new TreeMap<>();
    private StateHeader header = StateHeader.EMPTY;
    private final AtomicInteger openViews = new AtomicInteger();
    private int commits;

    public MemoryKeySpace() {
        for (KeyNamespace keyNamespace : KeyNamespace.values()) {
            values.put(keyNamespace, new TreeMap<>());
        }
    }

    /** How many commits there were. */
    public int commits() {
        return commits;
    }

    public int openViews() {
        return openViews.get();
    }

    /** An independent copy of this instant, that can be written to: what a snapshot is to the real one. */
    public MemoryKeySpace copy() {
        MemoryKeySpace copy = new MemoryKeySpace();
        values.forEach((keyNamespace, map) -> copy.values.get(keyNamespace).putAll(map));
        copy.locals.putAll(locals);
        copy.header = header;
        return copy;
    }

    @Override
    public StoredValue get(KeyNamespace keyNamespace, Bytes key) {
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
        MemoryKeySpace instant = copy();
        openViews.incrementAndGet();
        return new KeySpaceView() {
            @Override
            public StoredValue get(KeyNamespace keyNamespace, Bytes key) {
                return instant.get(keyNamespace, key);
            }

            @Override
            public StateHeader header() {
                return instant.header();
            }

            @Override
            public Bytes local(String name) {
                return instant.local(name);
            }

            @Override
            public void scan(KeyNamespace keyNamespace, KeyRange range, boolean reverse, ScanVisitor visitor) {
                instant.scan(keyNamespace, range, reverse, visitor);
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
