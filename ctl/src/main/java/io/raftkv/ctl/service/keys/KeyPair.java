package io.raftkv.ctl.service.keys;

import java.util.Arrays;
import java.util.Optional;
import java.util.function.Consumer;

/** One key in an earlier and a later state. A side is empty if the key does not exist in that state. */
public record KeyPair(Optional<KeyRecord> before, Optional<KeyRecord> after) {
    /**
     * Visits the keys of both cursors in order, with constant memory.
     *
     * @return the number of distinct keys
     */
    public static long join(KeyCursor earlier, KeyCursor later, Consumer<KeyPair> visitor) {
        long count = 0;
        Optional<KeyRecord> before = earlier.next();
        Optional<KeyRecord> after = later.next();
        while (before.isPresent() || after.isPresent()) {
            int order = before.isEmpty()
                    ? 1
                    : after.isEmpty()
                            ? -1
                            : Arrays.compareUnsigned(
                                    before.get().key(), after.get().key());
            visitor.accept(new KeyPair(order <= 0 ? before : Optional.empty(), order >= 0 ? after : Optional.empty()));
            before = order <= 0 ? earlier.next() : before;
            after = order >= 0 ? later.next() : after;
            count++;
        }
        return count;
    }

    public byte[] key() {
        return before.or(() -> after).orElseThrow().key();
    }

    /** Compares the values, the flags and the presence of a TTL. Revisions and the remaining TTL are ignored. */
    public Optional<KeyDiffKind> difference() {
        if (before.isEmpty()) {
            return after.map(created -> KeyDiffKind.CREATED);
        }
        if (after.isEmpty()) {
            return Optional.of(KeyDiffKind.DELETED);
        }
        KeyRecord earlier = before.get();
        KeyRecord later = after.get();
        boolean same = Arrays.equals(earlier.value(), later.value())
                && earlier.flags() == later.flags()
                && earlier.life().ttl().isPresent() == later.life().ttl().isPresent();
        return same ? Optional.empty() : Optional.of(KeyDiffKind.CHANGED);
    }
}
