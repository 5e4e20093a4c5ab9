package io.raftkv.http.consul;

import io.raftkv.statemachine.ConsulRecord;
import io.raftkv.statemachine.KeySpaceReader;
import java.util.Optional;

/**
 * The result of a read, with the value of {@code X-Consul-Index}.
 *
 * @param body the response body, which is empty if nothing was found
 * @param unchanged whether the client already has this result, so that a blocking query continues to wait
 */
record IndexedRead(long index, boolean unchanged, Optional<byte[]> body) {
    /**
     * Creates a result. An index that this cluster cannot have issued since its floor was set comes from another cluster,
     * or from a history that a restore discarded. Waiting for such an index could hide changes indefinitely.
     */
    static IndexedRead of(KeySpaceReader view, long index, long knownIndex, Optional<byte[]> body) {
        boolean unchanged = knownIndex == index
                || (knownIndex > index
                        && knownIndex >= floor(view)
                        && knownIndex <= view.header().revision());
        return new IndexedRead(index, unchanged, body);
    }

    static long floor(KeySpaceReader view) {
        return ConsulRecord.read(view).orElseThrow().floor();
    }
}
