package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import java.util.Comparator;

/** A key qualified by its space. */
public record SpaceKey(KeyNamespace space, Bytes key) implements Comparable<SpaceKey> {
    private static final Comparator<SpaceKey> ORDER =
            Comparator.comparing(SpaceKey::space).thenComparing(SpaceKey::key);

    @Override
    public int compareTo(SpaceKey other) {
        return ORDER.compare(this, other);
    }
}
