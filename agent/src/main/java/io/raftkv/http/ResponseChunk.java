package io.raftkv.http;

import io.raftkv.command.Bytes;
import java.util.Optional;

/**
 * A part of a {@link ChunkedResponse}.
 *
 * @param next the key at which the next chunk starts, or empty if this chunk is the last
 */
public record ResponseChunk(Bytes content, Optional<Bytes> next) {
    public boolean isLast() {
        return next.isEmpty();
    }
}
