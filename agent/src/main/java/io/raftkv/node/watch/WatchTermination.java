package io.raftkv.node.watch;

import io.raftkv.api.ErrorCode;

/**
 * The reason that the server ends a watch.
 *
 * @param oldest for {@code COMPACTED}, the lowest revision after which a watch can start; otherwise {@code null}
 * @param bookmark a bookmark to send first, or {@code null}
 */
public record WatchTermination(ErrorCode code, String message, Long oldest, Long bookmark) {
    WatchTermination(ErrorCode code, String message) {
        this(code, message, null, null);
    }
}
