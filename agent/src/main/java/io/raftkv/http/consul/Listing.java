package io.raftkv.http.consul;

import io.raftkv.command.Bytes;
import io.raftkv.http.codec.ListEncoder;
import io.raftkv.http.codec.ResponseChunk;
import io.raftkv.limit.WorkingMemory;
import io.raftkv.statemachine.KeySpaceReader;

/** A query whose result is a JSON array of any size. All chunks of one response must come from the same view. */
@FunctionalInterface
interface Listing {
    /** Adds the {@linkplain ListEncoder#remaining remaining} elements in key order, until the chunk is full. */
    void fill(KeySpaceReader view, ListEncoder list);

    /** Returns the value of {@code X-Consul-Index}. */
    default long index(KeySpaceReader view) {
        return view.header().revision();
    }

    /** Returns whether an empty result is {@code []} instead of 404. */
    default boolean allowsEmpty() {
        return true;
    }

    default ListHead head(KeySpaceReader view, WorkingMemory memory) {
        ListEncoder list = new ListEncoder(Bytes.EMPTY, memory);
        fill(view, list);
        boolean found = !list.isEmpty() || allowsEmpty();
        return new ListHead(ConsulIndex.of(view, index(view)), found, list.finish());
    }

    default ResponseChunk chunk(KeySpaceReader view, Bytes from, WorkingMemory memory) {
        ListEncoder list = new ListEncoder(from, memory);
        fill(view, list);
        return list.finish();
    }
}
