package io.raftkv.node.watch;

/**
 * @param bytes shared with other receivers
 * @param changes how many there are in it, not counting the content after a reset
 * @param dueNanos since when its first change could have been sent
 */
public record WatchDelivery(byte[] bytes, int changes, long dueNanos) {}
