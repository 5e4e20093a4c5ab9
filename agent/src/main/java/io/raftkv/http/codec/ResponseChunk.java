package io.raftkv.http.codec;

import io.raftkv.command.Bytes;
import java.util.Optional;

/**
 * A part of a {@code ChunkedResponse}.
 *
 * @param next the key at which the next chunk starts, or empty if this chunk is the last
 */
public record ResponseChunk(Bytes content, Optional<Bytes> next) {
    public boolean isLast() {
        return next.isEmpty();
    }
}
