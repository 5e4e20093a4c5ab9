package io.raftkv.ctl.feature.restore.epoch;

/**
 * A cluster member as known to a survivor.
 *
 * @param name the node ID, or the address if no ID is recorded
 */
public record KnownMember(String name, boolean voter) {}
