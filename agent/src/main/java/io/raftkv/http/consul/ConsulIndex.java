package io.raftkv.http.consul;

import io.raftkv.statemachine.ConsulRecord;
import io.raftkv.statemachine.KeySpaceReader;

/** A result's {@code X-Consul-Index}, with the floor and revision of the view that the result came from. */
record ConsulIndex(long value, long floor, long revision) {
    static ConsulIndex of(KeySpaceReader view, long value) {
        return new ConsulIndex(value, floorOf(view), view.header().revision());
    }

    static long floorOf(KeySpaceReader view) {
        return ConsulRecord.read(view).orElseThrow().floor();
    }

    /**
     * Returns whether a client already has the result. An index that this cluster cannot have issued since its floor
     * was set comes from another cluster, or from a history that a restore discarded. Waiting for such an index could
     * hide changes indefinitely.
     */
    boolean isUnchangedSince(long knownIndex) {
        return knownIndex == value || (knownIndex > value && knownIndex >= floor && knownIndex <= revision);
    }
}
