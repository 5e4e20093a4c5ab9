package io.raftkv.node.watch;

import io.raftkv.api.ErrorCode;

/**
 * @param oldest with {@code COMPACTED} the lowest revision that a watch can begin after, else {@code null}
 * @param bookmark to tell first, or {@code null}
 */
public record WatchTermination(ErrorCode code, String message, Long oldest, Long bookmark) {
    WatchTermination(ErrorCode code, String message) {
        this(code, message, null, null);
    }
}
