package io.raftkv.ctl.feature.restore;

/**
 * A cluster member as known to a survivor.
 *
 * @param name the node ID, or the address if no ID is recorded
 */
record KnownMember(String name, boolean voter) {}
