package io.raftkv.ctl.service.keys;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyRange;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The keys and prefixes that a command applies to. They may overlap. */
public record KeySelection(List<Bytes> keys, List<String> prefixes) {
    public KeySelection {
        keys = List.copyOf(keys);
        prefixes = List.copyOf(prefixes);
    }

    public boolean contains(Bytes key) {
        return keys.contains(key) || prefixes.stream().anyMatch(prefix -> key.startsWith(Bytes.utf8(prefix)));
    }

    /** Returns the smallest range that contains all selected keys. */
    public KeyRange span() {
        List<KeyRange> ranges = Stream.concat(
                        keys.stream().map(KeyRange::only),
                        prefixes.stream().map(Bytes::utf8).map(KeyRange::prefix))
                .toList();
        return new KeyRange(
                Collections.min(ranges, Comparator.comparing(KeyRange::start)).start(),
                Collections.max(
                                ranges,
                                Comparator.comparing(KeyRange::end, Comparator.nullsLast(Comparator.naturalOrder())))
                        .end());
    }

    /** Returns a cursor that yields each selected key once. */
    public KeyCursor scan(KeyState state) {
        NavigableMap<Bytes, Supplier<KeyCursor>> ranges = new TreeMap<>();
        keys.forEach(key -> ranges.put(key, () -> KeyCursor.of(state.get(key.unsafeArray()))));
        prefixes.forEach(prefix -> ranges.put(Bytes.utf8(prefix), () -> state.list(prefix)));
        for (String text : prefixes) {
            Bytes prefix = Bytes.utf8(text);
            ranges.tailMap(prefix, false).keySet().removeIf(start -> start.startsWith(prefix));
        }
        return new KeyCursor() {
            private KeyCursor range = Optional::empty;

            @Override
            public Optional<KeyRecord> next() {
                Optional<KeyRecord> next = range.next();
                while (next.isEmpty() && !ranges.isEmpty()) {
                    range = ranges.pollFirstEntry().getValue().get();
                    next = range.next();
                }
                return next;
            }
        };
    }
}
