package io.raftkv.api.cluster;

/**
 * The response to {@code GET /cluster/leader}.
 *
 * @param leader the bare node ID, usable as a host name; empty if no leader is known
 * @param state the responding node's state: {@code LeaderCommand.LeaderShowCommand.Leader}, {@code Follower},
 *     {@code Candidate} or {@code Learner}
 */
public record LeaderResponse(String leader, String state, String leaderAddress, String leaderHttp, long term) {}
