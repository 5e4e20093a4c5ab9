package io.raftkv.node.member;

import java.util.List;

/**
 * The state from which a restore or a quorum recovery opens a new epoch.
 *
 * @param restored whether the state comes from a backup, and not from this member's own data directory
 * @param stampMillis the time of the state's last entry
 * @param members the IDs of the members in that state
 */
public record EpochOrigin(long epoch, boolean restored, long stampMillis, List<String> members) {}
