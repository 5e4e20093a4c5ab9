package io.raftkv.node.watch;

/**
 * An encoded watch response that is ready to be written.
 *
 * @param bytes the encoded response, which is shared between clients
 * @param changes the number of changes, excluding the initial state after a reset
 * @param dueNanos the earliest time at which the first change could have been sent
 * @param position the revision up to which the watcher has all its changes after this response
 */
public record EncodedWatchResponse(byte[] bytes, int changes, long dueNanos, long position) {}
