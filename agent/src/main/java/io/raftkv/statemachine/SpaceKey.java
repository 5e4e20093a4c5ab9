package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;

/** A key qualified by its space. */
public record SpaceKey(KeyNamespace space, Bytes key) implements Comparable<SpaceKey> {

    @Override
    public int compareTo(SpaceKey other) {
        return space == other.space ? key.compareTo(other.key) : space.compareTo(other.space);
    }
}
