package io.raftkv.api.cluster;

/**
 * An exchange of roles between a failed voter and a spare. The components name the roles before the swap.
 *
 * @param finishedMs the time on the leader's clock, or {@code null} while the swap is unfinished
 */
public record VoterSwap(String voter, String spare, Long finishedMs) {}
