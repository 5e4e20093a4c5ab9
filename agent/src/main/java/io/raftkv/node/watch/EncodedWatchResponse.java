package io.raftkv.node.watch;

/**
 * An encoded watch response that is ready to be written.
 *
 * @param bytes the encoded response, which is shared between clients
 * @param changes the number of changes, excluding the initial state after a reset
 * @param dueNanos the earliest time at which the first change could have been sent
 */
public record EncodedWatchResponse(byte[] bytes, int changes, long dueNanos) {}
