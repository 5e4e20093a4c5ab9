package io.raftkv.node.fencing;

/**
 * One member's entry in {@link MatchIndexes}.
 *
 * @param address the member's Raft address
 * @param http the member's base URL, which a starting node needs before it has applied any entries
 * @param instanceId the ID of the member's data directory
 * @param index a committed index up to which the member's log is on disk
 */
public record MemberMatchIndex(String address, String http, String instanceId, long index) {}
