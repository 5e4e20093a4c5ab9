package io.raftkv.http.codec;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyRange;
import io.raftkv.limit.WorkingMemory;
import java.util.Optional;

/** Encodes one chunk of a JSON array. Only the last chunk closes the array, so a truncated list is not valid JSON. */
public final class ListEncoder {
    /** A list below this size is sent in one piece. */
    private static final int FIRST_CHUNK_BYTES = 256 << 10;
    /** Later chunks fit into the first chunk's reservation in the response budget, unless an element is large. */
    private static final int CHUNK_BYTES = FIRST_CHUNK_BYTES / 2;

    private final JsonBuffer body;
    private final boolean first;
    private boolean empty;
    private Bytes position;

    /** Starts a chunk at a key, which is empty for the list's first chunk. */
    public ListEncoder(Bytes from, WorkingMemory memory) {
        position = from;
        first = from.isEmpty();
        empty = first;
        body = new JsonBuffer(memory);
    }

    /** Returns the part of a range that the list does not cover yet. */
    public KeyRange remaining(KeyRange range) {
        return range.intersect(new KeyRange(position, null));
    }

    /** Adds an element that covers the keys before {@code next}. */
    public void add(JsonBuffer.Content element, Bytes next) {
        body.write(json -> json.writeRaw(empty ? '[' : ',')).write(element);
        empty = false;
        position = next;
    }

    /** Returns whether neither this chunk nor an earlier chunk has an element. */
    public boolean isEmpty() {
        return empty;
    }

    public boolean isFull() {
        return body.size() >= (first ? FIRST_CHUNK_BYTES : CHUNK_BYTES);
    }

    /** Returns the chunk, which ends the list unless it is full. */
    public ResponseChunk finish() {
        boolean last = !isFull();
        if (last) {
            body.write(json -> json.writeRaw(empty ? "[]" : "]"));
        }

        return new ResponseChunk(Bytes.wrap(body.toBytes()), last ? Optional.empty() : Optional.of(position));
    }
}
