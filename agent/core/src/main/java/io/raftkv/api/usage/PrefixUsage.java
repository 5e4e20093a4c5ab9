package io.raftkv.api.usage;

/**
 * The estimated disk space of the keys that begin with a prefix, after compression and without their history.
 *
 * @param prefix percent-encoded, except for slashes and colons
 */
public record PrefixUsage(String prefix, long bytes) {}
